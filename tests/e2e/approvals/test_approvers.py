"""Runs that people of a group must approve, and several people."""

from collections.abc import Callable
from typing import Any

import pytest

ACTIONS = ["read", "propose", "approve"]


@pytest.mark.story
def test_two_people_approve_and_one_of_them_belongs_to_a_group(world: Any, workspace: Callable[..., Any]) -> None:
    world.document("group", "security", {"members": ["carol"]})
    spec = {"schema": "plangate.policy.v1", "protect": [{"types": ["*"], "on": ["any"]}], "approvals": [{"people": 2}, {"group": "security"}]}
    written = world.document("policy", "two-people", spec)
    assert "warnings" not in written
    shop = workspace(policy="two-people", grants=dict.fromkeys(["alice", "bob", "carol", "dave"], ACTIONS))

    run = shop.waiting()
    assert run.record["required_approvals"][0]["group"] == "security"
    status, answer = run.decision(by="bob")
    assert (status, answer["error"]["reason"]) == (409, "approvals-missing")
    assert answer["error"]["details"] == {"missing": [{"group": "security", "people": 1}], "approvers": ["carol"]}
    assert run.approve(by="dave", expect=8).reason == "approvals-missing"
    assert run.status == "awaiting_approval"
    run.approve(by="carol")
    run.ended_well("applied")
    record = run.record
    assert record["decision"]["by"]["person"] == "carol"
    assert [one["decision"]["by"]["person"] for one in record["agreements"]] == ["bob", "dave"]
    assert run.happened().count("agreed") == 2
