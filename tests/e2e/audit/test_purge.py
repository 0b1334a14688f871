"""A configuration with a secret in it is deleted, and everybody who looks for it afterwards is told so."""

import json

import pytest

from auditor import Auditor
from mischief import replace

REASON = "terraform.tfvars had a password"


def versions(world, key):
    """The ids of the stored versions of a bundle."""
    found = world.stack.client("s3").list_object_versions(Bucket=world.outputs["ExchangeBucket"], Prefix=key)
    return [each["VersionId"] for each in found.get("Versions", [])]


def purge(person, run, expect=0):
    return person.cli("purge-bundle", run.id, "--reason", REASON, expect=expect)


@pytest.mark.story
def test_a_bundle_is_purged_by_the_administrator_alone_and_the_record_says_so(world, workspace):
    shop = workspace()
    run = shop.waiting()
    bundle = run.record["bundle"]
    # The schedule expires no bundle that is new.
    answer = world.stack.client("lambda").invoke(FunctionName=world.outputs["PurgeFunctionArn"], Payload=b"{}")
    assert json.loads(answer["Payload"].read()) == {"checked": 0, "expired": 0}
    replace(world, bundle["key"], world.object(bundle["key"]))
    assert len(versions(world, bundle["key"])) == 2
    assert purge(world.admin, run, expect=3).reason == "bundle-in-use"
    run.reject()
    run.ended_well("rejected")
    world.grant("carol", [shop.id], ["read", "administer"])
    assert purge(world.person("carol"), run, expect=3).reason == "not-permitted"
    assert len(versions(world, bundle["key"])) == 2

    purged = purge(world.admin, run).json["run"]["bundle_purged"]
    assert versions(world, bundle["key"]) == []
    assert (purged["by"]["person"], purged["reason"]) == ("administrator", REASON)
    assert run.record["bundle"] == bundle, "the record keeps the digest"
    last = run.events()[-1]
    assert last["what"] == {"type": "bundle-purged", "bundle": bundle["digest"], "reason": REASON}
    assert last["actor"] == purged["by"]

    alice = world.person("alice")
    assert alice.cli("show", run.id).json["run"]["bundle_purged"] == purged
    again = alice.cli("propose", "--again", run.id, expect=2).json["error"]["message"]
    assert "was purged at" in again and REASON in again
    auditor = Auditor(world)
    auditor.archived()
    assert auditor.verify()["findings"] == []
    # The same folder can be proposed again, which uploads it again.
    shop.waiting().reject()


def test_what_the_runs_of_a_bundle_have_shown_is_purged_and_the_evidence_says_so(world, workspace, tmp_path):
    shop, alice = workspace(), world.person("alice")
    shop.configure('resource "terraform_data" "note" { input = "lemon-walrus" }\n', "note.tf")
    rejected = shop.waiting()
    rejected.reject()
    rejected.ended_well("rejected")
    applied = shop.applied()
    applied.settled()
    shop.edit("lemon-walrus", "plain", "note.tf")
    other = shop.propose("--plan-only").wait("planned")
    other.settled()

    def stored(run):
        return versions(world, f"projections/{shop.id}/{run.id}") + versions(world, f"logs/{shop.id}/{run.id}")

    # The bundle can be gone already.
    purge(world.admin, applied)
    assert stored(rejected) and "lemon-walrus" in alice.cli("show", applied.id).out
    world.admin.cli("purge-bundle", applied.id, "--shown", "--reason", REASON)

    assert stored(other) and alice.cli("log", other.id, "plan").out
    for run in (rejected, applied):
        assert not stored(run) and "lemon-walrus" not in alice.cli("show", run.id).out
        assert {alice.refused("GET", f"/v1/runs/{run.id}/{part}") for part in ("projection", "log/plan", "log/apply")} == {(404, "purged")}
        assert run.events()[-1]["what"]["shown"] and run.digest

    auditor = Auditor(world)
    auditor.archived()
    auditor.cli("evidence", tmp_path / "evidence", applied.id)
    assert auditor.cli("verify", tmp_path / "evidence", offline=True).json["findings"] == []
    page = (tmp_path / f"evidence/runs/{applied.id}.html").read_text()
    assert REASON in page and "administrator" in page and applied.digest in page and "lemon-walrus" not in page
