"""The recorded installation of each release (tests/upgrade/fixtures) opens whole after one migration."""

import json
import os
import subprocess
import types

import pytest

import published
from auditor import Auditor
from deploy import package, stored_format
from gate import TERMINAL, Person, Run, wait_until
from local import deploy
from local.github import GitHub
from local.stack import REGION, Stack
from patience import moment
from tests.upgrade.recording import Recording, releases
from tests.upgrade.restore import restore


@pytest.fixture(scope="module", params=[pytest.param(name, marks=pytest.mark.xdist_group(f"recorded-{name}")) for name in releases()])
def upgraded(request, tmp_path_factory):
    recording = Recording.load(request.param)
    with GitHub(tmp_path_factory.mktemp("github")) as github, Stack.start(f"recorded-{os.getpid()}") as stack:
        world = restore(recording, stack, github)
        runs = recording.bodies("RUN#", "RUN")
        # The sandbox has no clock to set back, so the plans get more time.
        for name, identity in recording.runs.items():
            if runs[identity]["status"] not in TERMINAL and "plan" in runs[identity]:
                deadline = moment(-1 if name == "overdue" else 3600)
                world.edit(f"RUN#{identity}", "RUN", lambda run, deadline=deadline: run["plan"].update(expires_at=deadline))

        assert world.person("bob").refused("GET", "/v1/runs") == (503, "unavailable")
        stored_format.migrate(stack.client("lambda"), world.outputs)
        documents = {name: world.item(f"DOC#{name}", "DOC")[0] for name in recording.bodies("DOC#", "DOC")}

        adapt_workspaces(world, recording)
        world.sweep()
        lift_the_recorded_freeze(world, recording)
        world.quiet()
        yield types.SimpleNamespace(world=world, recording=recording, runs=runs, documents=documents, release=tuple(map(int, request.param.split("."))))


@pytest.fixture(scope="module")
def world(upgraded):
    return upgraded.world


def adapt_workspaces(world, recording):
    """Moves the shared roles of 0.1, as the installer does after the migration. The engine becomes the one of this machine."""
    gate, iam = world.gate, world.stack.client("iam")
    for identity in recording.workspaces.values():
        document = world.admin.ask("GET", f"/v1/workspaces/{identity}")["document"]
        roles = {f"{phase}_role": iam.get_role(RoleName=f"{gate.name}-{identity}-{phase}")["Role"]["Arn"] for phase in ("plan", "apply")}
        spec = document["spec"] | roles | {"engine": {"name": gate.engine.name, "version": gate.engine.version}}
        if spec != document["spec"]:
            world.document("workspace", identity, spec, document["etag"])


def lift_the_recorded_freeze(world, recording):
    held = run_of(world, run_of(world, recording.runs["approved"]).record["renewed_as"])
    wait_until(lambda: held.token, "the new run of the frozen workspace to wait")
    assert "plan_order" not in held.record, "the freeze outlasts the upgrade"
    world.admin.cli("unfreeze", recording.workspaces["frozen"], "--reason", "it is over")


def run_of(world, identity):
    return Run(types.SimpleNamespace(world=world), identity)


def all_pages(person, path, field):
    page = person.ask("GET", path)
    found = page[field]
    while page.get("cursor") and page[field]:
        page = person.ask("GET", f"{path}?cursor={page['cursor']}")
        found += page[field]
    return found


def settings(spec, prefix=""):
    """The values of a document, by their paths."""
    flat = {}
    for name, value in spec.items():
        flat |= settings(value, f"{prefix}{name}.") if isinstance(value, dict) and value else {prefix + name: value}
    return flat


def test_every_run_plan_and_log_can_be_read(upgraded, world):
    bob, read = world.person("bob"), set()
    listed = {run["id"]: run for run in all_pages(bob, "/v1/runs", "runs")}
    assert listed.keys() >= upgraded.runs.keys()

    for identity, stored in upgraded.runs.items():
        run = bob.ask("GET", f"/v1/runs/{identity}")["run"]
        kept = ["kind", "proposer", "bundle", "pinned", "decision", *(["status", "ended_at"] if stored["status"] in TERMINAL else [])]
        assert {name: run.get(name) for name in kept} == {name: stored.get(name) for name in kept}
        if "pinned" in run:
            published.hold("run.v1.json#/$defs/pinned", run["pinned"], identity)
        shown = subprocess.run([deploy.binary("plangate", "dev"), "show", identity], env=bob.environment, capture_output=True, text=True)
        assert shown.returncode == 0 and identity in shown.stdout, shown

        if "projection" in stored:
            plan, answer = stored["projection"]["object"], bob.ask("GET", f"/v1/runs/{identity}/projection")
            assert (answer["digest"], answer["projection"]) == (plan["digest"], json.loads(upgraded.recording.content(plan["key"])))
            assert all(resource["address"] in shown.stdout for resource in answer["projection"]["resources"]), shown.stdout
        for phase in ("plan", "apply"):
            if log := upgraded.recording.content(f"logs/{stored['workspace']}/{identity}/{phase}.log"):
                assert all_pages(bob, f"/v1/runs/{identity}/log/{phase}", "lines") == log.decode().splitlines()
                read.add((stored["status"], phase))
    assert read >= {("applied", "plan"), ("applied", "apply"), ("failed", "plan")}


def test_every_setting_means_what_it_did_or_is_stricter(upgraded, world):
    for name, before in upgraded.recording.bodies("DOC#", "DOC").items():
        expected = settings(before["spec"])
        if before["kind"] == "workspace":
            # An omitted field gets today's protection, or else the value that it had. An explicit value stays.
            omitted = {"apply_minutes": 360, "default_region": REGION}
            if "pull_requests" in before["spec"]:
                omitted["pull_requests.critical_needs_reason"] = True
                omitted |= {"pull_requests.merge_checks": ["*"]} if upgraded.release < (0, 5) else {}
                omitted |= {"pull_requests.always_status": True} if upgraded.release < (0, 3) else {}
            expected = omitted | expected
            expected.pop("reviewer.reviewed_plans", None)

        after = upgraded.documents[name]
        assert settings(after["spec"]) == expected, name
        assert after | {"spec": None} == before | {"spec": None}
        assert world.admin.cli(before["kind"], "get", before["id"]).json["document"]["id"] == before["id"]


def test_waiting_runs_are_planned_again_without_their_approvals(upgraded, world):
    names = {identity: name for name, identity in upgraded.recording.runs.items()}
    for identity, before in upgraded.runs.items():
        old, name = run_of(world, identity), names.get(identity)
        if before["status"] in TERMINAL:
            assert old.record == before, name
        elif name == "overdue":
            assert (old.status, old.record.get("renewed_as")) == ("expired", None)
        else:
            assert old.status == "canceled"
            fresh = run_of(world, old.record["renewed_as"])
            kept = ("workspace", "proposer", "kind", "options", "bundle")
            assert {field: fresh.record.get(field) for field in kept} == {field: before.get(field) for field in kept}
            fresh.wait("queued" if name == "queued" else "awaiting_approval")
            assert not fresh.record.get("decision") and not fresh.record.get("agreements")

    for workspace, stops in ((each, world.item(f"WS#{each}", "STOPS")) for each in upgraded.recording.workspaces.values()):
        assert (stops and stops[0]) == upgraded.recording.bodies("WS#", "STOPS").get(workspace), "the upgrade stops no change"


def test_a_new_plan_is_applied_and_deleting_everything_needs_its_permission(upgraded, world, tmp_path):
    workspace = upgraded.recording.workspaces["defaults"]
    for name in ("waiting", "queued"):
        fresh = run_of(world, run_of(world, upgraded.recording.runs[name]).record["renewed_as"]).wait("awaiting_approval")
        assert fresh.record["projection"]["counts"] == {"create": 0, "update": 1, "delete": 0, "replace": 0}, "it has found the state"
        fresh.approve()
        assert fresh.end() == "applied", fresh.story()

    world.grant("mallory", [workspace], ["read", "propose"])
    (tmp_path / "main.tf").write_text('variable "database_password" { sensitive = true }\n')
    emptying = run_of(world, world.person("mallory").cli("propose", tmp_path, "--workspace", workspace).json["run"]["id"])
    assert emptying.wait("failed", "awaiting_approval").failure == "destroy-not-permitted"


def test_the_audit_verifies_and_every_client_gets_the_stored_events(upgraded, world, tmp_path):
    with_header, without_header = Person(world, "bob"), Person(world, "bob")
    with_header.release = {"plangate-release": ".".join(package.version().split(".")[:2])}
    for identity in upgraded.runs:
        recorded = [item for item in upgraded.recording.tables["plangate-audit"] if item["pk"]["S"] == f"run/{identity}"]
        stored = [{"digest": item["digest"]["S"], "event": json.loads(item["event"]["S"])} for item in sorted(recorded, key=lambda item: item["sk"]["S"])]
        for person in (with_header, without_header):
            assert stored and all_pages(person, f"/v1/runs/{identity}/audit", "events")[:len(stored)] == stored
        assert with_header.cli("audit", identity).json["verified"]

    auditor = Auditor(world)
    auditor.archived()
    auditor.call("Witness")
    report = auditor.verify()
    assert (report["findings"], report["witnesses"]) == ([], 2)
    if signed := upgraded.recording.runs.get("signed"):
        assert report["receipts"] >= 2 and [each["run"] for each in report["approvals"]] == [signed]

    auditor.cli("evidence", tmp_path / "today", "--sample", 25, "--seed", "all")
    assert auditor.cli("verify", tmp_path / "today", offline=True).json["pages_checked"]


def test_what_the_release_has_exported_verifies_by_its_data(upgraded, world, tmp_path):
    auditor, export = Auditor(world), upgraded.recording.extract("export", tmp_path)
    assert auditor.cli("verify", export, offline=True).json["findings"] == []
    if upgraded.release < (0, 3):  # they had no evidence
        return

    evidence = upgraded.recording.extract("evidence", tmp_path)
    report = auditor.cli("verify", evidence, offline=True).json
    assert (report["findings"], report["pages_checked"]) == ([], False) and report["evidence"] > 0

    plan = evidence / upgraded.runs[upgraded.recording.runs["applied"]]["projection"]["object"]["key"]
    plan.write_text(plan.read_text().replace("Summer sale", "Winter sale"))
    assert auditor.cli("verify", evidence, offline=True, expect=1).json["findings"]
