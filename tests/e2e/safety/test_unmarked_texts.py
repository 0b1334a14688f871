"""What nothing marks as a secret reaches no reader: passed variables, program settings, and what people write."""

import json
import secrets

import pytest

CONFIGURATION = """
variable "database_password" { sensitive = true }
variable "passed" {}
variable "fixed" {}
variable "tracked" {}
resource "terraform_data" "shop" {
  input = { note = "from ${var.passed}", id = var.tracked, env = { MAPS = "LITERAL", LEVEL = "debug" } }
  provisioner "local-exec" { command = "echo using ${var.passed} and ${var.fixed}" }
}
"""


def key():
    return f"Qx7{secrets.token_hex(8)}"


def seen_by_readers(world, run):
    """The answers about a run, what it has stored for its readers, and its events."""
    alice, shop = world.person("alice"), run.workspace
    stored = [world.object(name).decode() for prefix in ("projections", "logs") for name in world.keys(f"{prefix}/{shop.id}/")]
    return "\n".join([alice.cli("show", run.id).out, json.dumps(run.events()), json.dumps(shop.ledger()), *stored])


@pytest.mark.story
def test_a_run_shows_them_only_in_a_harmless_form_and_applies_them(world, workspace):
    passed, fixed, tracked, literal, in_message, in_reason = (key() for _ in range(6))
    shop = workspace(spec={"variables": {"fixed": fixed}, "var_files": ["shop.tfvars"]})
    shop.configure(CONFIGURATION.replace("LITERAL", literal))
    shop.configure(f'tracked = "{tracked}"\n', "shop.tfvars")

    run = shop.propose("--var", f"passed={passed}", "--message", f"Rotate it: DB_PASSWORD={in_message}").wait("awaiting_approval")
    world.person("bob").cli("approve", run.id, "--projection", run.digest, "--reason", f"postgres://app:{in_reason}@db/shop works")
    run.ended_well("applied")
    assert passed.encode() in shop.state()[0]

    seen = seen_by_readers(world, run)
    assert all(text in seen for text in (tracked, "debug", "Rotate it: DB_PASSWORD=", "@db/shop works", "using "))
    assert not [text for text in (passed, literal, in_message, in_reason) if text in seen]
    # The workspace's own settings are readable to whoever may read it.
    assert not any(fixed.encode() in world.object(name) for prefix in ("projections", "logs") for name in world.keys(f"{prefix}/{shop.id}/"))


def test_the_error_of_a_failed_plan_has_no_passed_key(world, workspace):
    passed, shop = key(), workspace()
    shop.configure('variable "database_password" { sensitive = true }\nvariable "passed" {}\noutput "size" { value = tonumber(var.passed) }\n')
    run = shop.propose("--var", f"passed={passed}")
    assert run.end() == "failed"
    seen = seen_by_readers(world, run)
    assert "cannot convert" in seen and passed not in seen
