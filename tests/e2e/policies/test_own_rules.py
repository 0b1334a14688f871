"""Rules of a workspace's own, in Rego, where the deployed gate judges plans: they only ever add reasons."""

import json

import pytest

DENIES_SHOPS = """package main

deny contains {"id": "no-shops", "address": r.address} if {
  some r in input.resource_changes
  endswith(r.address, ".shop")
}
"""


def judged(world, workspace, policy, rules):
    world.document("policy", policy, {"schema": "plangate.policy.v1", "own_rules": {"modules": {"own.rego": rules}}})
    run = workspace(policy=policy).propose("--plan-only")
    run.ended_well("planned")
    return run.record["guardrails"]


@pytest.mark.story
def test_a_rule_of_the_workspace_s_own_is_a_reason_with_its_name_and_the_resource(world, workspace):
    outcome = judged(world, workspace, "no-shops", DENIES_SHOPS)
    assert not outcome["eligible"] and outcome["own_rules"].startswith("sha256:")
    assert [(finding["reason"], finding["address"]) for finding in outcome["findings"]] == [("own-rule-denied", "terraform_data.shop")]


def test_a_policy_with_a_rule_that_can_never_match_is_refused_with_the_field(world):
    rules = DENIES_SHOPS.replace("resource_changes", "resource_change")
    spec = {"schema": "plangate.policy.v1", "own_rules": {"modules": {"own.rego": rules}}}
    error = world.document("policy", "misspelt", spec, expect=400)["error"]
    assert error["reason"] == "invalid-document"
    assert "own.rego:4" in error["message"] and "did you mean `resource_changes`?" in error["message"]


def test_a_policy_is_tried_on_a_past_run_and_changes_nothing(world, workspace, tmp_path):
    ours = workspace()
    run = ours.propose("--plan-only")
    run.ended_well("planned")
    before, file = run.record, tmp_path / "policy.json"
    file.write_text(json.dumps({"schema": "plangate.policy.v1", "own_rules": {"modules": {"own.rego": DENIES_SHOPS}}}))
    said = world.admin.cli("policy", "try", file, "--workspace", ours.id, expect=3).json
    [judged] = said["runs"]
    assert (said["judged"], judged["run"], judged["eligible_before"], judged["eligible_after"]) == (1, run.id, True, False)
    assert [finding["reason"] for finding in judged["appeared"]] == ["own-rule-denied"]
    assert run.record == before


@pytest.mark.story
def test_a_rule_that_is_forbidden_while_a_run_waits_fails_that_run_and_the_next(world, workspace):
    etag = world.document("policy", "later", {"schema": "plangate.policy.v1"})["document"]["etag"]
    shop = workspace(policy="later")
    waiting = shop.waiting()
    entry = {"name": "closed", "rules": ["no-shops"], "message": "Shops belong in the other account."}
    world.document("policy", "later", {"schema": "plangate.policy.v1", "own_rules": {"modules": {"own.rego": DENIES_SHOPS}}, "forbid": [entry]}, etag)

    waiting.approve()
    for run in (waiting.ended_well("failed", "policy-forbidden"), shop.propose().ended_well("failed", "policy-forbidden")):
        assert f"`closed` forbids this change: {entry['message']}" in run.record["failure"]["detail"]
