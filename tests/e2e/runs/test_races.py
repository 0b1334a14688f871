"""Many at once: never two holders of a workspace's lock, nobody lost from its line, one decision."""

import random
import time

import pytest
from mischief import archive, digest_of, together, upload

from gate import Run, wait_until

CONFIGURATION = """
terraform {
  required_version = ">= 1.9"
}
variable "database_password" {
  type      = string
  sensitive = true
}
resource "terraform_data" "one" {
  input = var.database_password
}
"""


LOST = (502, 503, 504)  # or its answer is lost


def patiently(ask, again):
    """Asks, and the same again where the answer is that others change the same thing; gives (status, answer)."""
    end = time.monotonic() + 240
    while (answer := ask())[0] in again:
        assert time.monotonic() < end, answer
    return answer


def has_decided(person, status, answer):
    """Whether a decision of this person has effect. Sent again after a lost answer, it is refused because of itself."""
    return status == 200 or (answer["error"]["reason"] == "already-decided" and answer["error"]["details"]["by"] == person)


@pytest.mark.deep
@pytest.mark.parametrize("count", [100])
def test_of_many_proposals_none_is_lost_from_the_queue(world, workspace, count):
    """The functions and the table as they are, with up to a hundred runs of one workspace, twelve of them proposed at any moment: more are a
    race for the emulator's one process (`races.rs` has two hundred, all at once). Most leave the line again, in any order and while
    others are granted the lock, for each plan takes its time; what stays is served, first come first."""
    shop, alice = workspace(), world.person("alice")
    content = archive({"main.tf": CONFIGURATION})
    assert upload(shop, content) == 200

    def ask(number):
        body = {"request_id": f"crowd-of-{count}-{number}", "workspace": shop.id, "kind": "applicable", "bundle": digest_of(content)}
        status, answer = patiently(lambda: alice.call("POST", "/v1/runs", body), LOST)
        assert status == 201, answer
        return Run(shop, answer["run"]["id"])

    asked = together(12, lambda part: [ask(number) for number in range(count)[part::12]])
    by_id = {run.id: run for runs in asked for run in runs}
    assert len(by_id) == count
    wait_until(lambda: len(shop.line()) == count - 1, "one to hold the lock and all others to stand in line", pause=0.5)
    line = shop.line()
    holder, = set(by_id) - set(line)
    staying = line[count // 5::count * 3 // 10]
    leaving = [run for run in line if run not in staying]
    random.Random(99).shuffle(leaving)
    by_id[holder].wait("awaiting_approval")

    def reject(run):
        body = {"decision": "reject", "projection": by_id[run].digest, "reason": "no"}
        return has_decided("bob", *patiently(lambda: world.person("bob").call("POST", f"/v1/runs/{run}/decision", body), LOST))

    def act(number):
        if number == 0:
            return [reject(holder)]
        return [patiently(lambda run=run: alice.call("POST", f"/v1/runs/{run}/cancel", {}), LOST)[0] == 200 for run in leaving[number - 1::8]]

    assert all(done for part in together(9, act) for done in part)
    for run in staying:
        by_id[run].wait("awaiting_approval")
        assert reject(run)
    # Those who were withdrawn while they were being planned end once their task has stopped.
    wait_until(lambda: not set(by_id) & set(world.open_runs()), "all to have ended", pause=0.5)
    shop.no_lock_left()
    records = {run: by_id[run].record for run in by_id}
    ends = {run: record["status"] for run, record in records.items()}
    assert ends == {holder: "rejected", **dict.fromkeys(leaving, "canceled"), **dict.fromkeys(staying, "rejected")}
    # The ledger tells each end once. Whoever was granted the lock was so in the order of the line, and ended before the next.
    ledger = [event["what"] for event in shop.ledger()]
    assert sorted(what["run"] for what in ledger if what["type"] == "run-opened") == sorted(by_id)
    closed = [what["run"] for what in ledger if what["type"] == "run-closed"]
    assert sorted(closed) == sorted(by_id)
    granted = [run for run in closed if records[run]["fence"] > 0]
    assert [records[run]["fence"] for run in granted] == list(range(1, len(granted) + 1)) and shop.lock()["fence"] == len(granted)
    assert granted == [holder, *(run for run in line if run in granted)]


@pytest.mark.deep
@pytest.mark.parametrize("count", [50])
def test_of_many_decisions_at_once_one_has_effect_and_the_others_are_recorded(world, workspace, count):
    people = [f"decider-{number}" for number in range(count)]
    for name in people:
        world.person(name)
    shop = workspace(grants={"alice": ("read", "propose"), **dict.fromkeys(people, ("read", "approve"))})
    run = shop.waiting()

    def decide(number):
        choice = ("approve", "reject")[number % 2]
        status, answer = patiently(lambda: run.decision(choice, people[number]), LOST)
        return status, choice, people[number], answer

    answers = together(count, decide)
    effective = [(choice, person) for status, choice, person, answer in answers if has_decided(person, status, answer)]
    choice, by = run.record["decision"]["choice"], run.record["decision"]["by"]["person"]
    # One rejection can still cancel an approved run.
    canceled_by = run.record.get("cancel", {}).get("by", {}).get("person")
    assert set(effective) == {(choice, by), *([("reject", canceled_by)] if canceled_by else [])}, answers
    refused = [answer for answer in answers if answer[2] not in (by, canceled_by)]
    assert {(status, answer["error"]["reason"], answer["error"]["details"]["by"]) for status, _, _, answer in refused} == {(409, "already-decided", by)}
    run.ended_well("canceled" if canceled_by else "applied" if choice == "approve" else "rejected")
    events = run.events()
    assert [event["actor"]["person"] for event in events if event["what"]["type"] == "decided"] == [by]
    late = {(event["actor"]["person"], event["what"]["decision"]["choice"], event["what"]["reason"]) for event in events
            if event["what"]["type"] == "decision-without-effect" and event["actor"]["person"] != by}
    assert late == {(person, choice, "already-decided") for _, choice, person, _ in refused}


def test_the_same_proposal_sent_ten_times_at_once_is_one_run(world, workspace):
    shop = workspace()
    content = archive({"main.tf": CONFIGURATION})
    assert upload(shop, content) == 200
    body = {"request_id": "one-and-the-same", "workspace": shop.id, "kind": "plan-only", "bundle": digest_of(content)}

    def ask(number):
        status, answer = patiently(lambda: world.person("alice").call("POST", "/v1/runs", body), LOST)
        return status, answer["run"]["id"]

    assert len(set(together(10, ask))) == 1
    assert len(world.person("alice").ask("GET", f"/v1/runs?workspace={shop.id}")["runs"]) == 1


def test_an_approval_and_a_withdrawal_at_once_end_in_one_of_both(workspace):
    shop = workspace()
    run = shop.waiting()
    acts = [lambda: run.decision(), lambda: run.world.person("alice").call("POST", f"/v1/runs/{run.id}/cancel", {})]
    approval, withdrawal = together(2, lambda number: patiently(acts[number], LOST))
    end = run.end()
    assert end in ("applied", "canceled") and (has_decided("bob", *approval) or withdrawal[0] == 200)
    run.ended_well(end)
