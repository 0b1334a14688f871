"""Real answers and records against the frozen schemas of each release. `make test-upgrade` runs the programs of these releases."""

import json

import pytest

import frozen
from auditor import Auditor, sealed
from gate import Person, gate_of_its_own
from local.stack import ACCOUNT, REGION
from mischief import configure_aws, own_mirror
from runs import ACTIONS

POLICY = {"schema": "plangate.policy.v1"}

# No state vouches for a default.
READS_A_STATE = """data "terraform_remote_state" "other" {
  backend  = "s3"
  config   = { bucket = "%s", key = "%s", region = "%s" }
  defaults = { cluster = "an-unchecked-output" }
}
output "other" { value = data.terraform_remote_state.other.outputs.cluster }
"""


@pytest.fixture(scope="module")
def world(mirror):
    with gate_of_its_own("old-clients", RecordFormat="1", OldestClient="0.1") as world, world.runner(provider_mirror=own_mirror(world, mirror)):
        yield world
        world.scan_for_secrets()


def client(world, release):
    person = Person(world, "bob")
    person.release = {"plangate-release": release} if release else {}
    return person


def problems(person, release, runs):
    paths = ["/v1/runs", *(f"/v1/runs/{run.id}{part}" for run in runs for part in ("", "/audit", "/projection", "/log/plan"))]
    return [f"{path}: {problem}" for path in paths for problem in frozen.of_answer(release, "GET", path, *person.call("GET", path))]


def applied_and_failed(shop, *approvers):
    """Two runs of a bot, for a person without a principal."""
    run = shop.propose("--on-behalf-of", "emil", "-m", "Why", by="pipeline").wait("awaiting_approval")
    for name in approvers:
        run.decision(by=name)
    run.ended_well("applied")
    shop.configure('output "broken" { value = local.missing }\n', "broken.tf")
    failed = shop.propose("--on-behalf-of", "emil", by="pipeline").ended_well("failed", "plan-errored")
    (shop.folder / "broken.tf").unlink()
    return [run, failed]


def test_each_release_can_read_its_records_and_its_answers(world, workspace, mirror, tmp_path):
    def waits_for_the_format(kind, identity, spec, what, etag=None):
        message = world.document(kind, identity, spec, etag, expect=503)["error"]["message"]
        assert what in message and "run `plangate-install --raise-format`" in message

    world.person("pipeline")
    etag = world.admin.ask("GET", "/v1/principals/pipeline")["document"]["etag"]
    world.document("principal", "pipeline", {"person": "pipeline", "bot": True, "iam": [{"account": ACCOUNT, "role": "pipeline"}]}, etag)
    shop = workspace(grants=dict.fromkeys(["alice", "bob", "carol", "pipeline"], ACTIONS))
    configure_aws(shop, mirror, "eu-west-1")
    two_people = {**POLICY, "protect": [{"types": ["*"], "on": ["any"]}], "approvals": [{"people": 2}]}
    settings = {"plan_minutes": 30, "task_size": {"cpu": 2048, "memory": 8192}, "reviewer": {"binding": "rules"}}

    runs = applied_and_failed(shop, "bob")
    for name, value in settings.items():
        waits_for_the_format("workspace", shop.id, {**shop.spec, name: value}, name, shop.etag)
    waits_for_the_format("policy", "two", two_people, "`approvals`")
    waits_for_the_format("group", "security", {"members": ["bob"]}, "group")
    waits_for_the_format("grant", "destroy", {"person": "bob", "workspaces": ["*"], "actions": ["propose", "destroy"]}, "`actions: destroy`")
    proposal = {"request_id": "with-options", "workspace": shop.id, "kind": "plan-only", "bundle": runs[0].record["bundle"]["digest"]}
    assert world.person("alice").refused("POST", "/v1/runs", {**proposal, "options": {"replace": ["terraform_data.shop"]}}) == (503, "unavailable")
    assert frozen.of_records("0.1", world) == []

    world.gate.update(RecordFormat="2")
    world.document("policy", "two", two_people)
    shop.change(policy="two", **settings)
    shop.edit("replicas = 2", "replicas = 3")
    runs += applied_and_failed(shop, "bob", "carol")
    waits_for_the_format("policy", "public", {**POLICY, "public_values": ["orders"]}, "`public_values`")
    world.document("group", "security", {"members": ["bob"]})
    waits_for_the_format("grant", "security", {"group": "security", "workspaces": ["*"], "actions": ["approve"]}, "`group`")
    waits_for_the_format("grant", "urgent", {"person": "bob", "workspaces": ["*"], "actions": ["urgent"]}, "`actions: urgent`")
    assert frozen.of_records("0.2", world) == []
    assert frozen.of_records("0.1", world), "format 2 has more"

    unstated = client(world, None)
    assert problems(unstated, "0.1", runs) == []
    events = unstated.ask("GET", f"/v1/runs/{runs[2].id}/audit")["events"]
    assert [each["event"]["previous"] for each in events[1:]] == [sealed(each["event"])[1] for each in events[:-1]]
    assert unstated.ask("GET", f"/v1/runs/{runs[2].id}/audit?cursor=9")["events"] == events[8:]
    assert problems(client(world, "0.2"), "0.1", runs), "a stated release counts"

    world.gate.update(RecordFormat="3", OldestClient="0.2")
    shop.edit("replicas = 3", "replicas = 4")
    runs += applied_and_failed(shop, "bob", "carol")
    shop.edit("replicas = 4", "replicas = 5")
    configure_aws(shop, mirror, "us-east-1")
    oldest = runs[0]
    runs.insert(0, shop.waiting())
    assert "providers-recorded" in runs[0].happened() and "provider-changed" in str(runs[0].record["required_approvals"])
    assert frozen.of_records("0.3", world) == []
    assert problems(client(world, "0.3"), "0.3", runs) == []
    assert problems(unstated, "0.2", runs) == problems(client(world, "0.1"), "0.1", runs) == []
    assert unstated.ask("GET", f"/v1/runs/{runs[-1].id}")["run"]["proposer"]["unknown_person"]

    auditor, folder = Auditor(world), tmp_path / "evidence"
    assert auditor.cli("evidence", folder, "--sample", 9, "--seed", "all").json["evidence"] == 3
    assert json.loads((folder / f"projections/{shop.id}/{oldest.id}.json").read_text())["format"] == 1
    page = (folder / f"runs/{oldest.id}.html").read_text()
    assert all(part in page for part in (oldest.digest, "Summer sale", "may approve by grant")), page
    world.heard("the evidence", page)

    world.gate.update(RecordFormat="4")
    runs[0].reject()
    runs[0].settled()
    runs.insert(0, shop.waiting())
    assert frozen.of_records("0.4", world) == []
    assert frozen.of_records("0.3", world), "format 4 has more"
    assert problems(client(world, "0.4"), "0.4", runs) == []

    world.gate.update(RecordFormat="5")
    runs[0].reject()
    runs[0].settled()
    runs.insert(0, shop.waiting())
    assert frozen.of_records("0.5", world) == []
    assert frozen.of_records("0.4", world), "format 5 has more"
    assert problems(client(world, "0.5"), "0.5", runs) == []

    shop.configure(READS_A_STATE % (shop.bucket, shop.state_key, REGION), "other.tf")
    for record_format, cause in (("5", "computed"), ("6", "remote-output")):
        world.gate.update(RecordFormat=record_format)
        runs.insert(0, shop.propose("--plan-only").wait("planned").settled())
        assert [note["reason"]["cause"] for note in runs[0].record["redactions"] if "other" in note["place"]] == [cause]
        assert bool(frozen.of_records("0.5", world)) == (record_format == "6")
        assert problems(client(world, "0.5"), "0.5", runs) == []
    assert frozen.of_records("0.6", world) == []
    assert problems(client(world, "0.6"), "0.6", runs) == []

    world.gate.update(RecordFormat="7")
    runs.insert(0, shop.propose("--plan-only").wait("planned").settled())
    assert frozen.of_records("0.7", world) == []
    assert problems(client(world, "0.7"), "0.7", runs) == []
