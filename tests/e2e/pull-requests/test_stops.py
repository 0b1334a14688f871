"""Stops, with the real engine and the roles of the gate: each step that compares a run with one may read its projection."""

import pytest

RESOURCES = 'resource "terraform_data" "app" { input = "v1" }\nresource "terraform_data" "logs" { input = "7 days" }\n'


@pytest.mark.story
def test_what_was_rolled_back_waits_for_a_person_until_its_stop_is_dismissed(world, workspace):
    shop, bob = workspace(spec={"secrets": [], "automatic_approval": True, "reviewer": {"binding": "rules"}}), world.person("bob")
    shop.configure(RESOURCES)
    shop.applied()
    shop.edit('"v1"', '"v2"')
    shop.propose().ended_well("applied")
    rollback = shop.run(world.person("alice").cli("rollback", shop.id).json["run"]["id"]).wait("awaiting_approval")
    rollback.approve()
    rollback.ended_well("applied")

    shop.edit('"7 days"', '"30 days"')
    waiting = shop.waiting()
    finding, = waiting.record["guardrails"]["findings"]
    assert finding["reason"] == "stopped-change" and "which alice rolled back" in finding["path"] and rollback.id in finding["path"]
    waiting.reject()
    waiting.ended_well("rejected")

    def stops():
        return {entry["run"]: entry["next"][-1] for entry in bob.cli("status").json["problems"] if entry["name"] == shop.spec["name"]}

    assert stops() == {run.id: f"plangate dismiss {run.id} --reason TEXT" for run in (rollback, waiting)}
    assert bob.cli("dismiss", waiting.id, "--reason", "only the new version was wrong").json["dismissed"]
    assert list(stops()) == [rollback.id]
    assert [event["what"]["run"] for event in shop.ledger() if event["what"]["type"] == "stop-ended"] == [waiting.id]

    # The stop of the rollback is still open, and this run changes only the other resource.
    shop.edit('"v2"', '"v1"')
    shop.propose().ended_well("applied")
