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
