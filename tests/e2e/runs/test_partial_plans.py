"""`--target`, `--exclude` and `parallelism`, judged by the engine. `test_both_engines.py` repeats the stories with each."""

import json
from collections.abc import Callable
from typing import Any

from gate import wait_until
from mischief import order_key
from runs import ACTIONS
from signers import Signers
from test_interrupted_outputs import typed
from test_outputs import fails, reading

GRANTS = {"alice": (*ACTIONS, "read-outputs", "target"), "bob": ACTIONS}
ODD = 'terraform_data.zone["a -destroy \\"b\\""]'
NETWORK = """variable "size" { default = 1 }
resource "terraform_data" "vpc" { input = var.size }
resource "terraform_data" "zone" {
  for_each = toset(["a -destroy \\"b\\"", "plain"])
  input    = var.size
}
output "vpc" { value = "${terraform_data.vpc.output}-${terraform_data.zone["plain"].output}" }
"""
UNKNOWN_KEYS = """resource "terraform_data" "first" {}
resource "terraform_data" "each" { for_each = toset([terraform_data.first.id]) }
"""
# Like an API that refuses a second request while it works on one.
ONE_AT_A_TIME = """resource "terraform_data" "rule" {
  count = 3
  provisioner "local-exec" { command = "mkdir busy && sleep 0.5 && rmdir busy" }
}
"""
SECRET_OF_ANOTHER = """resource "terraform_data" "key" { input = "%s" }
output "key" {
  value     = terraform_data.key.output
  sensitive = true
}
"""


def sizes(shop: Any) -> dict[str, int]:
    """The input of each instance in the state, by its key or else its name."""
    resources = json.loads(shop.state()[0])["resources"]
    return {one.get("index_key", each["name"]): int(one["attributes"]["input"]["value"]) for each in resources for one in each["instances"]}


def reasons(run: Any) -> set[str]:
    return {finding["reason"] for finding in run.record["guardrails"]["findings"]}


def approved(run: Any) -> Any:
    run.wait("awaiting_approval").approve()
    return run.ended_well("applied")


def full_plan_after(run: Any) -> Any:
    """The ended plan-only run that follows a partial apply."""
    def checks() -> list[Any]:
        return [each for each in run.workspace.drift_runs() if each.record["derived_from"] == run.id]

    wait_until(checks, "the full plan")
    check, = checks()
    check.end()
    return check


def known(shop: Any) -> dict[str, Any]:
    found: dict[str, Any] = shop.world.person("bob").cli("workspace", "get", shop.id).json["document"]["known"]
    return found


def targets_then_applies_the_rest(world: Any, workspace: Callable[..., Any]) -> None:
    bob = world.person("bob")
    network = workspace(grants=GRANTS, spec={"secrets": []})
    network.configure(NETWORK)
    app = reading(workspace, network)
    full = network.applied().settled()
    network.edit("default = 1", "default = 2")
    assert network.propose("--target", ODD, by="bob", expect=3).reason == "not-permitted"

    # No output depends on this instance, so readers go on.
    run = network.propose("--target", ODD).wait("awaiting_approval")
    assert json.loads(world.object(order_key(run, "plan.json")))["options"] == {"target": [ODD]}
    assert "partial-plan" in reasons(run) and "destroy-requested" not in reasons(run)
    assert f"This plan is partial. It has only these, and what they depend on: {ODD}" in typed(bob, f"plangate show {run.id}")
    approved(run)
    assert sizes(network) == {"vpc": 1, 'a -destroy "b"': 2, "plain": 1}
    check = full_plan_after(run)
    assert f"the full plan {check.id} finds 2 changes left" in typed(bob, f"plangate show {run.id}")
    assert known(network)["current"]["run"] == full.id
    assert [event["what"]["run"] for event in network.ledger() if event["what"].get("partial")] == [run.id]
    app.waiting().cancel()

    # An output that changes is published by the next full apply, also by one without changes.
    full_plan_after(approved(network.propose("--target", "terraform_data.vpc", "--target", 'terraform_data.zone["plain"]')))
    assert json.loads(network.state()[0])["outputs"]["vpc"]["value"] == "2-2"
    assert world.person("alice").cli("output", network.id, "vpc").json == "1-1"
    fails(app.propose(), "outputs-changed")

    rest = approved(network.propose())
    assert reasons(rest) == {"made-current"} and known(network)["current"]["run"] == rest.id
    assert world.person("alice").cli("output", network.id, "vpc").json == "2-2"


def gets_past_an_unknown_for_each(shop: Any, *option: str) -> None:
    shop.configure(UNKNOWN_KEYS)
    failed = shop.propose().ended_well("failed", "plan-errored")
    assert failed.record["failure"]["detail"].endswith("first propose what it depends on, alone or with `--target` (docs/guides/partial-plans.md)")
    assert full_plan_after(approved(shop.propose(*option))).record["projection"]["counts"]["create"] == 1
    shop.applied().settled()
    assert [each["name"] for each in json.loads(shop.state()[0])["resources"]] == ["each", "first"]


def applies_one_at_a_time(workspace: Callable[..., Any]) -> None:
    shop = workspace(spec={"secrets": [], "parallelism": 1})
    shop.configure(ONE_AT_A_TIME)
    approved(shop.propose())


def test_a_targeted_apply_changes_only_its_part_and_the_rest_follows(world: Any, workspace: Callable[..., Any]) -> None:
    targets_then_applies_the_rest(world, workspace)


def test_a_targeted_deletion_needs_the_right_to_destroy_only_if_nothing_is_left(workspace: Callable[..., Any]) -> None:
    shop = workspace(grants=GRANTS, spec={"secrets": []})
    shop.configure('resource "terraform_data" "a" {}\nresource "terraform_data" "b" {}\n')
    shop.applied().settled()
    shop.configure("locals {}\n")
    shop.propose("--target", "terraform_data.a", "--target", "terraform_data.b").ended_well("failed", "destroy-not-permitted")
    full_plan_after(approved(shop.propose("--target", "terraform_data.a")))
    assert [each["name"] for each in json.loads(shop.state()[0])["resources"]] == ["b"]


def test_the_secret_of_a_resource_that_is_left_out_stays_hidden(workspace: Callable[..., Any]) -> None:
    shop, secret = workspace(grants=GRANTS, spec={"secrets": []}), "Vq7Zk2Lw9Xp4Rt8B"
    shop.configure(SECRET_OF_ANOTHER % secret)
    shop.applied().settled()
    shop.configure(f'resource "terraform_data" "copy" {{\n  for_each = toset(["{secret}"])\n  input = "of ${{each.key}}"\n}}\n', "copy.tf")
    run = shop.propose("--plan-only", "--target", f'terraform_data.copy["{secret}"]').ended_well("planned")
    shown = typed(shop.world.person("bob"), f"plangate show {run.id}")
    assert secret not in shown and 'depend on: terraform_data.copy["(sensitive 1)"]' in shown
    assert secret not in json.dumps(run.log("plan"))
    alice = shop.world.person("alice")
    again = alice.cli("propose", "--again", run.id).json
    assert secret not in json.dumps([again, alice.cli("show", run.id).json, alice.cli("runs", "--workspace", shop.id).json])
    assert shop.run(again["run"]["id"]).ended_well("planned").record["options"] == run.record["options"]


def test_a_signed_partial_run_is_applied_and_repeated_with_its_addresses(world: Any, workspace: Callable[..., Any], tmp_path: Any) -> None:
    shop = workspace(grants=GRANTS, spec={"secrets": []})
    # OpenTofu sometimes evaluates the output after a partial apply, and then fails because the zones do not exist yet.
    shop.configure(NETWORK.partition("output ")[0])
    signers = Signers(shop, tmp_path, ["alice", "bob"])
    run = shop.propose("--target", "terraform_data.vpc").wait("awaiting_approval")
    assert world.person("bob").call("GET", f"/v1/runs/{run.id}/projection?format=1")[0] == 400
    world.person("bob").cli("approve", run.id, "--yes", "--key", signers.key("bob"))
    full_plan_after(run.ended_well("applied"))
    assert sizes(shop) == {"vpc": 1}
    repeated = shop.run(world.person("alice").cli("propose", "--again", run.id).json["run"]["id"])
    assert repeated.ended_well("no_changes").record["options"] == {"target": ["terraform_data.vpc"]}
    for_scanners = json.loads(typed(world.person("bob"), f"plangate show {repeated.id} --plan-json"))
    assert (for_scanners["resource_changes"], for_scanners["complete"]) == ([], False)
