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
    findings = {finding["reason"]: finding["path"] for finding in waiting.record["guardrails"]["findings"]}
    assert set(findings) == {"stopped-change", "workspace-paused"}
    assert "which alice rolled back" in findings["stopped-change"] and rollback.id in findings["stopped-change"]
    waiting.reject()
    waiting.ended_well("rejected")

    def stops():
        problems = bob.cli("status").json["problems"]
        return {entry["run"]: entry["next"][-1] for entry in problems if (entry["name"], entry["state"]) == (shop.spec["name"], "stop")}

    assert stops() == {run.id: f"plangate dismiss {run.id} --reason TEXT" for run in (rollback, waiting)}
    assert bob.cli("dismiss", waiting.id, "--reason", "only the new version was wrong").json["dismissed"]
    assert list(stops()) == [rollback.id]
    assert [event["what"]["run"] for event in shop.ledger() if event["what"]["type"] == "stop-ended"] == [waiting.id]

    # This run changes only the other resource, so only the pause keeps it back.
    shop.edit('"v2"', '"v1"')
    resuming = shop.waiting()
    assert [finding["reason"] for finding in resuming.record["guardrails"]["findings"]] == ["workspace-paused"]
    resuming.approve()
    resuming.ended_well("applied")

    shop.edit('"30 days"', '"60 days"')
    shop.propose().ended_well("applied")
    assert list(stops()) == [rollback.id]


def test_a_rejection_follows_a_moved_block_which_gets_no_finding(world, workspace):
    shop = workspace(spec={"secrets": [], "automatic_approval": False})
    shop.configure(RESOURCES)
    shop.applied()

    def stopped(run):
        return [finding["path"] for finding in run.record["guardrails"]["findings"] if finding["reason"] == "stopped-change"]

    def apply_showing(count):
        run = shop.waiting()
        assert len(stopped(run)) == count
        run.approve()
        run.ended_well("applied")

    shop.edit('"v1"', '"bad"')
    rejected = shop.waiting()
    rejected.reject()
    rejected.ended_well("rejected")
    shop.edit('"bad"', '"v2"')
    apply_showing(1)  # the correction

    shop.edit('resource "terraform_data" "app"', 'moved {\n  from = terraform_data.app\n  to = terraform_data.web\n}\nresource "terraform_data" "web"')
    apply_showing(0)
    shop.edit('"7 days"', '"30 days"')
    apply_showing(0)

    shop.edit('"v2"', '"bad"')
    [finding] = stopped(shop.waiting())
    assert rejected.id in finding
