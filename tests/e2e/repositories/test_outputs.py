"""Published outputs: who gets them, what is withheld, and what happens when they change or are forged."""

import json
import subprocess

import pytest

from attackers import refused, role_of, stolen
from local import deploy
from local.slack import CHANNEL
from mischief import exit_code, order_key, receipt_key, replace, task_held
from patience import moment, wait_until
from runs import ACTIONS
from signers import Signers
from test_stolen_roles import Thief

OWNERS = {"alice": (*ACTIONS, "read-outputs"), "bob": ACTIONS}
NETWORK = """variable "database_password" {
  type      = string
  sensitive = true
}
resource "terraform_data" "vpc" {
  input = "one"
}
resource "terraform_data" "subnet" {
  for_each = toset(["a", nonsensitive(var.database_password)])
}
output "vpc" {
  value = "vpc-${terraform_data.vpc.output}"
}
output "subnets" {
  value = { a = [1, 2.5], b = toset(["x"]), large = 12345678901234567890123 }
}
output "password" {
  value     = var.database_password
  sensitive = true
}
output "typed" {
  value = slice(tolist([{ (nonsensitive(var.database_password)) = 1 }]), 0, 0)
}
output "connection" {
  value = { url = "postgres://shop:${nonsensitive(var.database_password)}@db" }
}
"""
LOCATION = {"backend": "s3", "config": {"bucket": "acme-states", "key": "network.tfstate"}}
BLOCK = """data "terraform_remote_state" "network" {
  backend = "s3"
  config  = { bucket = "acme-states", key = "${"network"}.tfstate", region = "eu-central-1" }
}
"""
OUTPUTS = "data.terraform_remote_state.network.outputs"


def using(expression, block=BLOCK):
    return f'{block}resource "terraform_data" "cluster" {{\n  input = {expression}\n}}\n'


def publishing(world, folder):
    network = world.workspace(folder, grants=OWNERS)
    network.configure(NETWORK)
    network.applied().settled()
    return network


def reading(workspace, network):
    reader = workspace(grants=OWNERS, spec={"secrets": [], "reads": [{"workspace": network.id, "remote_state": LOCATION}]})
    network.change(output_readers=[reader.id])
    reader.configure(using(f"{OUTPUTS}.vpc"))
    return reader


@pytest.fixture(scope="module")
def shared_network(world, tmp_path_factory):
    return publishing(world, tmp_path_factory.mktemp("network"))


@pytest.fixture
def network(world, shared_network):
    """One workspace for all tests that leave its outputs as they are. A search forgets its secret, so each test names it again."""
    for half in (shared_network.secret.partition('"')[0], shared_network.secret.split()[-1]):
        world.plant_made(shared_network, half)
    return shared_network


@pytest.fixture
def reader(workspace, network):
    return reading(workspace, network)


def findings(run):
    return json.dumps(run.record["guardrails"])


def fails(run, reason, *parts):
    assert (run.end(), run.failure) == ("failed", reason), run.story()
    assert all(part in run.record["failure"]["detail"] for part in parts), run.record["failure"]


def test_outputs_and_addresses_are_read_under_a_grant_and_without_secrets(world, workspace, network):
    alice = world.person("alice")
    outputs = alice.cli("output", network.name).json
    assert {name: one.get("value") for name, one in outputs.items()} == {
        "vpc": "vpc-one", "subnets": {"a": [1, 2.5], "b": ["x"], "large": 12345678901234567890123}, "password": None, "connection": None,
        "typed": None}
    assert alice.cli("output", network.name, "vpc").json == "vpc-one"
    assert "is redacted" in str(alice.cli("output", network.name, "connection", expect=2))
    addresses = alice.cli("state", "list", network.name).json
    assert len(addresses) == 3 and {"terraform_data.vpc", 'terraform_data.subnet["a"]'} < set(addresses)
    for command in (("output",), ("state", "list")):
        assert "read-outputs" in world.person("bob").cli(*command, network.name, expect=3).json["error"]["message"]
        assert "--make-current" in str(alice.cli(*command, workspace(grants=OWNERS).name, expect=3))
    world.scan_for_secrets()


@pytest.mark.story
def test_a_block_gets_the_published_outputs_in_every_form_and_needs_no_person_for_it(reader):
    (reader.folder / "inner").mkdir()
    reader.configure(json.dumps({
        "variable": {"key": {}},
        "data": {"terraform_remote_state": {"each": {
            "for_each": '${toset(["network"])}', "backend": "s3", "config": {"bucket": "acme-states", "key": "${each.key}.${var.key}"}}}},
        "output": {"subnets": {"value": '${data.terraform_remote_state.each["network"].outputs.subnets}'}}}), "inner/main.tf.json")
    reader.configure(using(f"{OUTPUTS}.vpc") + """module "inner" {
  source = "./inner"
  key    = "tfstate"
}
output "all" {
  value = [terraform_data.cluster.output, module.inner.subnets, module.inner.subnets.b == toset(["x"])]
}
""")
    run = reader.applied().settled()
    assert "program-execution" not in findings(run)
    assert reader.world.person("alice").cli("output", reader.name, "all").json == [
        "vpc-one", {"a": [1, 2.5], "b": ["x"], "large": 12345678901234567890123}, True]
    assert [read["workspace"] for read in run.record["plan"]["reads"]] == [reader.spec["reads"][0]["workspace"]]


def test_a_block_with_one_instance_that_keeps_its_backend_keeps_its_finding(workspace, reader):
    whole = workspace(template={"StateReaderArns": reader.outputs["PlanRoleArn"]})
    whole.configure('output "vpc" {\n  value = "vpc-own"\n}\n')
    whole.applied().settled()
    reader.configure(using("[for one in data.terraform_remote_state.network : one.outputs.vpc]", f"""data "terraform_remote_state" "network" {{
  for_each = {{ acme-states = "network.tfstate", {whole.bucket} = "{whole.state_key}" }}
  backend  = "s3"
  config   = {{ bucket = each.key, key = each.value, region = "eu-central-1" }}
}}
"""))
    run = reader.propose("--plan-only")
    assert run.end() == "planned", run.story()
    assert "program-execution" in findings(run)
    assert all(vpc in json.dumps(run.projection()) for vpc in ("vpc-one", "vpc-own"))


def test_a_block_that_only_the_apply_reads_gets_the_outputs_and_needs_a_person(reader):
    block = BLOCK.replace("  backend", "  depends_on = [terraform_data.first]\n  backend") + 'resource "terraform_data" "first" {}\n'
    reader.configure(using(f"{OUTPUTS}.vpc", block) + 'output "vpc" {\n  value = terraform_data.cluster.output\n}\n')
    run = reader.applied().settled()
    assert "program-execution" in findings(run) and "touches-gate" not in findings(run)
    assert reader.world.person("alice").cli("output", reader.name, "vpc").json == "vpc-one"


def test_using_what_is_withheld_or_not_permitted_fails_the_plan(network, reader):
    for expression, name in ((f"{OUTPUTS}.password", "password"), (f'try({OUTPUTS}["connection"], "none")', "connection"),
                             (f"jsonencode({OUTPUTS})", "connection")):
        reader.configure(using(expression))
        fails(reader.propose("--plan-only"), "output-withheld", f"`{name}`", network.name, "main.tf")
    reader.configure(using(f"{OUTPUTS}.gateway"))
    fails(reader.propose("--plan-only"), "outputs-unavailable", "`gateway`", network.name)
    reader.configure(using(f"{OUTPUTS}.vpc", 'data "terraform_remote_state" "network" {\n  backend = "local"\n}\n'))
    fails(reader.propose("--plan-only"), "plan-errored", "matches no entry in the workspace's `reads`")
    reader.configure(using(f"{OUTPUTS}.vpc"))
    network.change(output_readers=[])
    fails(reader.propose("--plan-only"), "output-withheld", "output_readers")


def test_a_changed_output_fails_the_apply_that_read_it_and_is_reported_to_readers(world, workspace, tmp_path):
    network = publishing(world, tmp_path / "network")
    reader = reading(workspace, network)
    reader.change(slack={"channel": CHANNEL})
    reader.applied().settled()
    reader.configure(using(f'"${{{OUTPUTS}.vpc}}-large"'))
    run, state = reader.waiting(), reader.state()
    network.edit('"one"', '"two"')
    network.applied().settled()
    run.approve()
    fails(run, "outputs-changed", network.name)
    assert reader.state() == state
    reader.no_lock_left()

    # The reader had an open run when the outputs changed, so its check is left to the schedule.
    answer = world.stack.client("lambda").invoke(FunctionName=world.outputs["DriftFunctionArn"], Payload=b"{}")
    assert "FunctionError" not in answer, answer["Payload"].read()
    [check] = reader.drift_runs()
    assert check.end() == "planned" and "vpc-two" in json.dumps(check.projection())
    assert network.name in world.slack.about(check.id).text

    network.edit('"two"', '"three"')
    network.applied().settled()
    [check] = wait_until(lambda: reader.drift_runs()[1:], "a check without the schedule")
    assert check.end() == "planned" and "vpc-three" in json.dumps(check.projection())


def test_only_the_apply_role_of_a_workspace_writes_its_outputs_and_no_other_workspace_reads_them(world, network, reader):
    place = {"Bucket": world.outputs["ExchangeBucket"], "Key": f"outputs/{network.id}/head.json"}
    values = f"outputs/{network.id}/{json.loads(world.object(place['Key']))['current']['run']}/outputs.json"
    assert b"vpc-one" in world.object(values) and b"vpc-one" not in world.object(place["Key"])
    others = [reader.outputs["PlanRoleArn"], reader.outputs["ApplyRoleArn"], network.outputs["PlanRoleArn"]]
    for role in (*others, *(role_of(world, function) for function in ("api", "prepare", "authorize", "conclude"))):
        assert refused(stolen(world, role).client("s3").put_object, Body=b"{}", **place), role
    for role in others[:2]:
        assert refused(stolen(world, role).client("s3").get_object, **{**place, "Key": values}), role


def test_outputs_that_the_control_plane_has_forged_are_neither_planned_nor_applied(world, reader, tmp_path):
    def forge(order):
        order["sources"][0]["outputs"]["published"]["values"]["vpc"]["value"] = "vpc-forged"
        return order

    signers = Signers(reader, tmp_path, ["alice", "bob"])
    with task_held(world, "plan") as post:
        run = reader.propose()
        post.reached()
        key = order_key(run, "plan.json")
        replace(world, key, json.dumps(forge(json.loads(world.object(key)))).encode())
        post.open()
        assert run.end() == "failed"
    receipt = json.loads(world.object(receipt_key(run, "plan")))
    assert receipt["failure"]["reason"] == "outputs-changed" and not receipt.get("planned")

    # People sign a plan with the true outputs, and its apply is ordered with others.
    run = reader.waiting()
    thief = Thief(run)
    approved = {"bundle": thief.order["bundle"]["digest"], "artifact": thief.order["approved"]["artifact"]["digest"], "projection": run.digest}
    fixed = {"schema": "plangate.approval.v1", "scope": "apply", "decision": "approve", "workspace": reader.id, "run": run.id}
    text = json.dumps({**fixed, **approved, "signed_at": moment(), "expires_at": thief.order["expires_at"]}, separators=(",", ":"))
    exit_code(world, thief.apply(run, forge(thief.order), [{"statement": text, "signature": signers.sign("bob", text)}]))
    assert json.loads(world.object(receipt_key(run, "apply")))["failure"]["reason"] == "outputs-changed"
    assert reader.state() is None
    run.reject()


def test_a_run_after_another_one_waits_without_a_lock_and_stops_with_it(workspace):
    staging, production = workspace(), workspace()
    first = staging.waiting()
    second = production.propose("--after", first.id)
    assert second.status == "proposed"
    production.no_lock_left()
    first.reject()
    second.ended_well("failed", "earlier-run-failed")
    assert all(part in second.record["failure"]["detail"] for part in (staging.name, first.id, "rejected"))


def test_repo_propose_follows_the_runs_until_one_needs_a_person(world, workspace, tmp_path):
    def git(*arguments):
        subprocess.run(["git", "-c", "user.name=alice", "-c", "user.email=alice@example.com", *arguments], cwd=top, check=True, capture_output=True)

    top = tmp_path / "repository"
    first, second = (world.workspace(top / name, spec={"secrets": []}) for name in ("first", "second"))
    (top / "plangate.yaml").write_text(f"folders:\n  first: {first.name}\n  second: {{workspace: {second.name}, after: {first.name}}}\n")
    for command in (("init", "-b", "main"), ("add", "."), ("commit", "-m", "Begin"), ("checkout", "-b", "change")):
        git(*command)
    first.configure("terraform {}\n")
    second.configure('resource "terraform_data" "new" {}\n')
    git("commit", "-am", "Change both")
    command = [str(deploy.binary("plangate", "dev")), "--json", "repo", "propose", "--target", "main"]
    done = subprocess.run(command, cwd=top, env=world.person("alice").environment, capture_output=True, text=True, timeout=120)
    assert (done.returncode, [one["status"] for one in json.loads(done.stdout)["workspaces"]]) == (8, ["no_changes", "awaiting_approval"]), done
