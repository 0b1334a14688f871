"""The commands of every day, as a proposer and an approver type them: beginnings of ids, `latest`, filters, and what a run waits for."""

import subprocess

import pytest

from local import deploy
from local.stack import ACCOUNT
from mischief import disabled, engine_held
from patience import second_after


def test_runs_are_found_followed_and_decided_without_their_whole_ids(world, workspace):
    shop = workspace()
    first = shop.waiting()
    second_after(first.record["proposed_at"])  # then the other one is `latest`
    second = shop.propose()
    second.wait("queued")
    alice, bob = world.person("alice"), world.person("bob")

    assert [run["id"] for run in bob.cli("runs", "--waiting", "--workspace", shop.name).json["runs"]] == [first.id]
    assert bob.cli("runs", "--mine", "--workspace", shop.name).json["runs"] == []
    assert [run["id"] for run in alice.cli("runs", "--mine", "--status", "queued", "-w", shop.name).json["runs"]] == [second.id]
    table = said(alice, "runs", "--workspace", shop.name)
    assert shop.name in table.splitlines()[1], "a queued run has the name of its workspace too"

    waits = said(alice, "show", "latest", "--no-projection")
    assert second.id in waits and first.id in waits, "a queued run names the run that it waits for"
    assert bob.cli("approve", "latest", "--yes", expect=2).reason == "usage"
    own = alice.cli("approve", first.id, "--yes", expect=3).json["error"]
    assert (own["reason"], own["details"]["approvers"]) == ("distinct-approver-required", ["bob"])
    # The beginning of an id names one run, in any letter case.
    bob.cli("approve", first.id.removeprefix("run-")[:20].upper(), "--yes")
    assert first.end() == "applied"
    assert "Apply complete" in said(bob, "log", first.id[:24])
    # The same decision, within a second, would count as a repeated call.
    late = bob.cli("reject", first.id, "--reason", "too late", expect=3)
    assert late.json["error"]["message"].count("and it has finished with the status `applied`") == 1
    assert second.end() == "no_changes"
    assert "nothing was applied" in said(bob, "log", second.id, "apply", stream="stderr")


@pytest.mark.parametrize("lost", ["dead-run", "stopped-task"])
def test_the_next_run_starts_as_soon_as_the_task_of_a_canceled_run_has_stopped(world, workspace, lost):
    """Without the schedule of the sweeper, and also if the event of the task is lost. Only the event of the execution stops the task before the next
    scheduled sweep."""
    shop = workspace()
    with engine_held(world, "plan") as post:
        first = shop.propose()
        post.reached()
        second = shop.propose().wait("queued")
        with disabled(world, lost):
            first.cancel()
            if lost == "dead-run":
                world.sweep()
            assert first.end() == "canceled" and not first.tasks()
        post.open()
        second.wait("awaiting_approval")


def test_an_unknown_identity_and_an_unknown_run_have_messages_of_their_own(world):
    other = "run-" + "0" * 26
    answer = world.person("bob").cli("show", other, expect=3)
    assert (answer.reason, answer.json["error"]["message"].startswith(f"run `{other}` does not exist, or you are not allowed to read it")) == (
        "not-permitted", True)
    status, refusal = world.stranger("walter").call("GET", f"/v1/runs/{other}")
    assert status == 403 and f"the role `walter` in the account {ACCOUNT}" in refusal["error"]["message"]


def said(person, *arguments, stream="stdout"):
    """What a command prints for people."""
    command = [str(deploy.binary("plangate", "dev")), *arguments]
    done = subprocess.run(command, env=person.environment, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=60, check=True)
    return getattr(done, stream)
