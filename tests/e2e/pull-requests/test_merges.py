"""Auto-approval of merges with real git histories, the real engine and the roles of the gate. The rules themselves are tested in memory."""

import dataclasses

import pytest

import test_pull_requests as shared
from gate import wait_until
from local.slack import CHANNEL
from test_pull_requests import APPROVER, AUTHOR, REVIEWER

pytestmark = pytest.mark.xdist_group("merges")
world, team, secrets_stay_where_they_belong = shared.world, shared.team, shared.secrets_stay_where_they_belong

RULES = {"apply": "after-merge", "propose_on_merge": True}
AUTO_APPROVAL = {"automatic_approval": True, "reviewer": {"binding": "rules"}}


def resource(name, value):
    return {f"environments/test/{name}.tf": f'resource "terraform_data" "{name}" {{ input = "{value}" }}\n'}


def merge(shop, branch, files):
    change = shop.opens(AUTHOR, branch, files)
    shop.forge.review(change, REVIEWER)
    shop.merges_and_plans_once(AUTHOR, change)
    return change


def apply_of(shop, change):
    def find():
        return [run for run in shop.runs("test") if run.record["kind"] == "applicable" and run.record["purpose"]["commit"] == change.merge_commit]

    wait_until(find, f"the apply of {change.url}")
    return find()[0]


def first_apply(shop, change):
    run = apply_of(shop, change).wait("awaiting_approval")
    run.approve(REVIEWER)
    run.ended_well("applied")


@pytest.mark.parametrize("service", ["github", "gitlab"])
def test_a_direct_push_requires_a_person_and_the_next_release_only_its_check(world, team, service):
    forge = getattr(world, service)
    shop = team(forge=forge, environments=("test",), rules={**RULES, "merge_checks": ["scan"]}, more=AUTO_APPROVAL)

    def release(branch, files):
        change = merge(shop, branch, files)
        shop.comment(change, "pending checks: `scan`")
        forge.report(change, "unrelated", "failure" if service == "github" else "manual", commit=change.merge_commit)
        forge.report(change, "scan", "success", commit=change.merge_commit)
        return change

    first_apply(shop, release("first", resource("app", "v1") | resource("logs", "7 days")))

    pushed = forge.push(shop.repository, APPROVER, resource("logs", "1 day"))
    second = release("second", resource("app", "v2"))
    run = apply_of(shop, second).wait("awaiting_approval")
    finding, = run.record["guardrails"]["findings"]
    assert (finding["reason"], finding["path"]) == ("commit-unreviewed", f"commit {pushed[:8]} was pushed without a pull request")
    run.approve(APPROVER, expect=8)
    run.approve(AUTHOR)
    run.ended_well("applied")

    readme = forge.push(shop.repository, APPROVER, {"README.md": "The shop\n"})
    shop.pipeline.plans(dataclasses.replace(second, merge_commit=readme))
    apply_of(shop, release("third", resource("app", "v3"))).ended_well("applied")


def test_a_refused_token_is_the_reason_that_an_approved_run_shows(world, team):
    gitlab, reader = world.gitlab, world.person(REVIEWER)
    shop = team(forge=gitlab, environments=("test",), rules=RULES)
    change = merge(shop, "first", resource("app", "v1"))
    run = apply_of(shop, change).wait("awaiting_approval")

    token, gitlab.token = gitlab.token, "another"
    try:
        run.approve(REVIEWER)
        wait_until(lambda: "http_401" in str(reader.cli("status").json["problems"]), "the refused token in `status`", pause=1)
        assert "http_401" in str(reader.cli("show", run.id).json)
    finally:
        gitlab.token = token
    gitlab.comment(change, AUTHOR, "/plangate help")
    run.ended_well("applied")
    gitlab.server.refusals.clear()
    assert "http_401" not in str(reader.cli("status").json["problems"])


def test_a_forbidden_change_fails_its_status_and_is_not_applied_after_a_merge(world, team):
    entry = {"name": "no-apps", "addresses": ["*.app"], "message": "Apps have their own repository"}
    world.document("policy", "no-apps", {"schema": "plangate.policy.v1", "forbid": [entry]})
    shop = team(environments=("test",), rules=RULES, more=AUTO_APPROVAL | {"policy": "no-apps"})

    change = shop.forge.open(shop.repository, AUTHOR, "app", resource("app", "v1"))
    shop.pipeline.plans(change, expect=4)
    shop.has_status(change, test="failed")
    shop.comment(change, "`no-apps` forbids this change", entry["message"], "**Next:** change the configuration")

    shop.forge.review(change, REVIEWER)
    shop.merges_and_plans_once(AUTHOR, change)
    apply_of(shop, change).ended_well("failed", "policy-forbidden")


def test_a_merge_without_a_run_is_announced_withdrawn_and_dismissed(world, team):
    github, approver = world.github, world.person(APPROVER)
    shop = team(environments=("test",), rules=RULES, more=AUTO_APPROVAL | {"slack": {"channel": CHANNEL}})
    first_apply(shop, merge(shop, "first", resource("app", "v1") | resource("logs", "7 days")))

    change = shop.opens(AUTHOR, "second", resource("app", "v2"))
    github.review(change, REVIEWER)
    github.report(change, "links", "failure")
    shop.merges_and_plans_once(AUTHOR, change)
    assert "`links`" in world.slack.about(f"#{change.number} is merged, but will not be applied").text

    github.comment(change, AUTHOR, "/plangate cancel")
    assert f"{AUTHOR} canceled #{change.number}" in world.slack.about("Auto-approval is paused").text
    github.report(change, "links", "success")
    shop.comment(change, "merge a revert or a correction")
    assert [run.record["kind"] for run in shop.runs("test")].count("applicable") == 1

    paused, = (entry for entry in approver.cli("status").json["problems"] if entry["state"] == "paused")
    assert approver.cli("dismiss", "--pull-request", str(change.number), "--workspace", paused["name"], "--reason", "it was fine").json["dismissed"]
    apply_of(shop, merge(shop, "third", resource("logs", "30 days"))).ended_well("applied")


def test_a_copied_command_does_not_approve_a_later_push(world, team):
    shop, reviewer = team(environments=("test",), rules=RULES), world.person(REVIEWER)
    change = merge(shop, "first", resource("app", "v1"))
    run = apply_of(shop, change).wait("awaiting_approval")
    copied = run.record["projection"]["object"]["digest"]

    pushed = world.github.push(shop.repository, APPROVER, resource("logs", "1 day"))
    shop.pipeline.plans(dataclasses.replace(change, merge_commit=pushed))
    run.ended_well("canceled")
    assert reviewer.cli("approve", run.id, "--projection", copied, expect=None).code != 0

    world.github.comment(change, AUTHOR, "/plangate apply")
    newest = wait_until(lambda: [one for one in shop.runs("test") if one.record["kind"] == "applicable" and one.id != run.id], "the run of the push")[0]
    shop.comment(change, "was pushed without a pull request", newest.wait("awaiting_approval").id)
    assert reviewer.cli("approve", newest.id, "--projection", copied, expect=None).code != 0
    newest.approve(REVIEWER)
    newest.ended_well("applied")
