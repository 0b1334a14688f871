"""What is proposed and cannot be planned, or not be shown, or not be applied as it was planned: each fails with its own reason."""

import json
import re
import subprocess

import pytest
from mischief import (
    archive, configure_provider, digest_of, entry, nothing_applied, own_mirror, propose, propose_archive,
    provider_configuration, provider_lock, swap_provider, upload)

from local import deploy

PLAIN = 'terraform {\n  required_version = ">= 1.9"\n}\nresource "terraform_data" "one" {\n  input = 1\n}\n'
THING = 'resource "sample_thing" "one" {\n  name = "one"\n  size = 1\n}\n'


def fails(run, reason):
    """Asserts that a run fails for this reason, and that nobody was asked about it; gives its failure's detail."""
    run.ended_well("failed", reason)
    assert not {"plan-projected", "approval-requested"} & set(run.happened())
    return run.record["failure"]["detail"]


# -- providers and their lock --------------------------------------------------------------------------------------


@pytest.fixture
def provider(world, mirror):
    """The folder of a mirror with the test provider, which this test may change."""
    return own_mirror(world, mirror)


def test_a_computed_secret_is_masked_and_a_replacement_shown_as_one(world, workspace, provider):
    shop = workspace()
    configure_provider(shop, provider, THING)
    with world.runner(provider_mirror=provider):
        first = shop.waiting()
        assert resource(first)["actions"] == ["create"]
        first.approve()
        first.ended_well("applied")
        token = json.loads(shop.state()[0])["resources"][0]["instances"][0]["attributes"]["token"]
        world.plant_made(shop, token)
        shop.edit('"one"\n  size', '"another"\n  size')
        second = shop.waiting()
        assert sorted(resource(second)["actions"]) == ["create", "delete"]
        assert second.record["projection"]["counts"] == {"create": 0, "update": 0, "delete": 0, "replace": 1}
        shown = as_people_see_it(second)
        assert re.search(r"-/\+.*sample_thing\.one", shown), shown
        assert re.search(r"token.*sensitive", shown) and token not in shown, shown
        assert '"one"' in shown and '"another"' in shown, shown
        second.approve()
        second.ended_well("applied")
    assert second.record["plan"]["lock_file"] == digest_of((shop.folder / ".terraform.lock.hcl").read_bytes())


def test_a_value_that_only_the_engine_knows_as_sensitive_is_in_no_log(world, workspace, provider):
    """A provider repeats another thing's token in its errors: first in the apply that makes the token, then in a plan."""
    shop = workspace()
    user = 'resource "sample_thing" "user" {\n  name = "app"\n}\n'
    database = 'resource "sample_thing" "database" {\n  name = sample_thing.user.token\n  fail = true\n}\n'
    configure_provider(shop, provider, user + database)
    with world.runner(provider_mirror=provider):
        first = shop.waiting()
        first.approve()
        first.ended_well("failed", "apply-errored")
        token, = [each["instances"][0]["attributes"]["token"] for each in json.loads(shop.state()[0])["resources"]]
        world.plant_made(shop, token)
        shop.edit("fail = true", "fail_plan = true")
        second = shop.propose()
        fails(second, "plan-errored")
    evidence = second.record["failed_plan"]
    assert evidence["lock_file"] == digest_of((shop.folder / ".terraform.lock.hcl").read_bytes())
    assert f"{shop.id}-plan/" in evidence["caller"] and second.events()[-1]["what"]["failed_plan"] == evidence
    for run, phase, error in [(first, "apply", "the thing fails"), (second, "plan", "the thing cannot be planned")]:
        lines = "\n".join(run.log(phase))
        assert error in lines and "its name is (secret)" in lines and token not in lines, lines


def resource(run):
    """What the projection says of the one resource."""
    found, = [each for each in run.projection()["resources"] if each["address"] == "sample_thing.one"]
    return found


def as_people_see_it(run, *command):
    """`plangate show`, or another command about the run, without `--json`."""
    person, command = run.world.person("bob"), command or ("show", run.id)
    shown = subprocess.run(
        [deploy.binary("plangate", "dev"), *command], env=person.environment, capture_output=True, text=True, check=True, timeout=60).stdout
    run.world.heard(f"bob$ plangate {command[0]}", shown)
    return shown


def test_a_provider_without_a_dependency_lock_is_refused_where_it_is_proposed(workspace, provider):
    shop = workspace()
    configure_provider(shop, provider, THING)
    (shop.folder / ".terraform.lock.hcl").unlink()
    assert shop.propose(expect=3).reason == "lock-file-missing"


@pytest.mark.parametrize(("lock", "reason"), [
    ("none", "lock-file-invalid"), ("no entry", "lock-file-invalid"), ("no hash", "lock-file-invalid"),
    ("another version", "init-failed")])  # the mirror lacks that version, which is no fault of the lock file
def test_a_dependency_lock_that_does_not_hold_the_provider_fails_the_plan(world, workspace, provider, lock, reason):
    shop, good = workspace(), provider_lock(provider)
    files = {"main.tf": provider_configuration(THING), ".terraform.lock.hcl": {
        "none": None, "no entry": "# nothing\n", "no hash": good.replace('"h1:', '"zh:'),
        "another version": good.replace("0.1.0", "0.2.0")}[lock]}
    if files[".terraform.lock.hcl"] is None:
        del files[".terraform.lock.hcl"]
    with world.runner(provider_mirror=provider):
        fails(propose_archive(shop, archive(files), "applicable"), reason)


def test_a_provider_swapped_between_plan_and_apply_is_not_started(world, workspace, provider):
    shop = workspace()
    configure_provider(shop, provider, THING)
    with world.runner(provider_mirror=provider):
        run = shop.waiting()
        swap_provider(provider)
        run.approve()
        run.ended_well("failed", "lock-file-invalid")
    nothing_applied(run)
    assert shop.state() is None


# -- plans that err ------------------------------------------------------------------------------------------------


def test_a_plan_that_errors_can_be_read_about_and_tells_no_secret(workspace):
    shop = workspace()
    shop.configure(f"""{(shop.folder / "main.tf").read_text()}
resource "terraform_data" "wrong" {{
  input = tonumber("twelve")
}}
resource "terraform_data" "guarded" {{
  lifecycle {{
    precondition {{
      condition     = nonsensitive(length(var.database_password)) < 3
      error_message = "The password ${{nonsensitive(var.database_password)}} is too long."
    }}
  }}
}}
""")
    run = shop.propose()
    fails(run, "plan-errored")
    lines = "\n".join(run.log("plan"))
    assert "twelve" in lines and "main.tf" in lines, lines


def test_a_long_log_is_archived_in_parts_and_printed_whole(world, workspace):
    shop = workspace()
    # In one piece, because engines cut a line in which a script pauses for a tenth of a second.
    command = "seq -f 'line %g.' 1000 | dd bs=64k iflag=fullblock status=none"
    shop.configure(f'resource "terraform_data" "talks" {{\n  provisioner "local-exec" {{\n    command = "{command}"\n  }}\n}}\n')
    with world.runner(limits={"log_bytes": 20_000}):
        run = shop.waiting()
        run.approve()
        run.ended_well("applied")
    parts = world.keys(f"logs/{shop.id}/{run.id}/part-")
    assert f"logs/{shop.id}/{run.id}/part-2/apply.log" in parts
    shown = as_people_see_it(run, "log", run.id, "apply")
    assert re.findall(r"line (\d+)\.", shown) == [str(number) for number in range(1, 1001)]
    assert "continues" not in shown and "truncated" not in shown


def test_a_secret_that_a_script_prints_bit_by_bit_is_not_in_the_log(world, workspace):
    shop = workspace()
    shop.configure("""
variable "database_password" {
  type      = string
  sensitive = true
}
resource "terraform_data" "leak" {
  provisioner "local-exec" {
    command     = "sh ./leak.sh"
    environment = { SECRET = nonsensitive(var.database_password) }
  }
}
""")
    # In one piece; in two writes; byte by byte; behind a word on the same line; to standard error; slowly, which the engine passes on in two lines.
    shop.configure("""
printf 'whole: %s\\n' "$SECRET"
printf 'halves: %s' "${SECRET%%-*}"; printf -- '-%s\\n' "${SECRET#*-}"
printf 'bytes: '; printf '%s' "$SECRET" | dd bs=1 status=none; echo
printf 'error: %s\\n' "$SECRET" >&2
printf 'slow: %s' "${SECRET%%-*}"; sleep 0.3; printf -- '-%s\\n' "${SECRET#*-}"
echo 'and no more'
""", "leak.sh")
    # A secret of several lines shows in pieces of its own: each is hidden.
    halves = [each for each in re.findall(r"[0-9a-f]{16}", shop.secret)]
    shop.world.gate.secret(shop.outputs, "database_password", f"begin-{halves[0]}\nend-{halves[1]}")
    run = shop.waiting()
    run.approve()
    run.ended_well("applied")
    lines = "\n".join(run.log("apply"))
    assert "and no more" in lines and lines.count("(secret)") >= 11, lines
    assert not any(half in lines for half in halves), lines


# -- bundles -------------------------------------------------------------------------------------------------------


def test_a_configuration_s_own_backend_is_not_used(workspace):
    shop = workspace()
    shop.configure(PLAIN.replace("terraform {", 'terraform {\n  backend "local" {\n    path = "elsewhere.tfstate"\n  }'))
    shop.applied().ended_well("applied")
    assert json.loads(shop.state()[0])["resources"][0]["name"] == "one"


def test_hostile_archives_are_refused_one_and_all(world, workspace):
    """As plan-only runs: these do not wait for each other."""
    shop = workspace()
    bundles = {"path out of the folder": archive({"main.tf": PLAIN}, entry("../evil.tf", content=b"x")), "noise": b"no archive at all"}
    bundles["more bytes than allowed"] = archive({"main.tf": PLAIN, "large": "0" * 300_000})
    bundles["more files than allowed"] = archive({"main.tf": PLAIN, **{f"file-{number}": "" for number in range(60)}})
    bundles["no configuration"] = archive({"readme.txt": "nothing"})
    with world.runner(limits={"bundle_bytes": 200_000, "bundle_files": 50}):
        runs = {name: propose_archive(shop, content) for name, content in bundles.items()}
        ends = {name: (run.end(), run.failure) for name, run in runs.items()}
    assert ends == dict.fromkeys(bundles, ("failed", "bundle-refused"))
    for run in runs.values():
        assert run.one_terminal_status() == "failed" and "plan-projected" not in run.happened()


def test_a_module_that_was_not_captured_is_not_fetched(workspace):
    shop = workspace()
    call = 'module "network" {\n  source  = "terraform-aws-modules/vpc/aws"\n  version = "5.0.0"\n}\n'
    detail = fails(propose_archive(shop, archive({"main.tf": PLAIN + call}), "applicable"), "module-not-captured")
    assert "network" in detail


# -- the upload ----------------------------------------------------------------------------------------------------


def test_the_upload_takes_the_bytes_that_were_named_and_no_others(workspace):
    shop = workspace()
    content, other = archive({"main.tf": PLAIN}), archive({"main.tf": PLAIN.replace("input = 1", "input = 2")})
    assert len(content) == len(other)
    assert upload(shop, other, digest_of(content)) >= 400
    assert upload(shop, content + b"x", digest_of(content), size=len(content), drop=("content-length",)) >= 400
    assert upload(shop, other, digest_of(content), drop=("x-amz-checksum-sha256",)) >= 400
    body = {"request_id": "not-uploaded", "workspace": shop.id, "kind": "plan-only", "bundle": digest_of(content)}
    assert shop.world.person("alice").refused("POST", "/v1/runs", body) == (409, "bundle-missing")
    assert upload(shop, content) == 200
    propose(shop, digest_of(content)).ended_well("planned")


def test_a_bundle_of_another_workspace_is_not_this_one_s(workspace):
    shop, other = workspace(), workspace()
    content = archive({"main.tf": PLAIN})
    assert upload(other, content) == 200
    body = {"request_id": "their-bundle", "workspace": shop.id, "kind": "plan-only", "bundle": digest_of(content)}
    assert shop.world.person("alice").refused("POST", "/v1/runs", body) == (409, "bundle-missing")
