"""Renewals and urgent runs with the roles of the gate: Slack starts a run, and `admit` ends one."""

import secrets
import shlex

import pytest

from console import Visit
from local.slack import CHANNEL
from mischief import short_lived
from test_slack import press, shows

RENEW = "plangate.renew"


def entry(status, section, shop):
    found, = (one for one in status.json[section] if one["name"] == shop.spec["name"])
    return found


@pytest.mark.story
def test_an_approver_renews_an_expired_plan_in_slack_and_approves_it(world, workspace):
    shop, bob = workspace(spec={"slack": {"channel": CHANNEL}, "distinct_approver": True}), world.person("bob")
    expired, = short_lived(world, [shop], 6)
    message = world.slack.about(expired.id)
    expired.ended_well("expired")
    assert entry(bob.cli("status"), "problems", shop)["next"][-1] == f"plangate renew {expired.id}"

    assert press(expired, shows(world.slack, message, "expired"), "bob", RENEW).status == 200
    renewal = shop.run(expired.record["renewed_as"]).wait("awaiting_approval")
    assert bob.cli("renew", expired.id).json["run"]["id"] == renewal.id, "a second renewal is the same one"
    assert renewal.record["proposer"] == expired.record["proposer"]
    assert renewal.record["provenance"]["renewal"]["difference"]["total"] == 0
    world.slack.wait(lambda: message.buttons == {}, "the button to go")
    renewal.approve()
    renewal.ended_well("applied")


def test_an_urgent_run_is_announced_and_its_printed_step_or_its_option_frees_the_lock(world, workspace):
    shop, alice, bob = workspace(spec={"slack": {"channel": CHANNEL}}), world.person("alice"), world.person("bob")
    world.grant("alice", [shop.id], ["read", "propose", "urgent"])
    holder = shop.waiting()
    urgent = shop.propose("--urgent", "the shop is down").wait("queued")
    announcement = world.slack.about(urgent.id)
    assert "the shop is down" in announcement.text and f"plangate cancel {holder.id}" in announcement.text
    step, = entry_of_run(bob.cli("status"), urgent)["next"]
    bob.cli(*shlex.split(step)[1:])
    holder.wait("canceled")
    urgent.wait("awaiting_approval")
    alice.cli("cancel", urgent.id)

    holder = shop.waiting()
    urgent = shop.propose("--urgent", "the shop is down", "--cancel-waiting").wait("awaiting_approval")
    holder.wait("canceled")
    assert urgent.id in world.slack.wait(lambda: [one.text for one in world.slack.messages if "has replaced this run" in one.text][-1:], "the reason")[0]
    urgent.approve()
    urgent.ended_well("applied")


def entry_of_run(status, run):
    found, = (one for one in status.json["waiting"] if one.get("run") == run.id)
    return found


def test_the_sweeper_ends_a_run_that_needs_the_approval_of_a_leaver(world, workspace):
    leaver = f"leaver-{secrets.token_hex(4)}"
    world.document("policy", leaver, {"schema": "plangate.policy.v1", "protect": [{"types": ["*"], "on": ["any"]}], "approvals": [{"people": 2}]})
    shop = workspace(policy=leaver)
    world.person("carol")
    grant = world.document("grant", leaver, {"person": "carol", "workspaces": [shop.id], "actions": ["read", "approve"]})["document"]
    run = shop.waiting()
    run.approve(by="carol", expect=8)
    assert run.record["agreements"]
    world.document("grant", leaver, {"person": "carol", "workspaces": [shop.id], "actions": ["read"]}, etag=grant["etag"])
    assert "agreements" not in world.person("bob").cli("show", run.id).json["run"]
    world.sweep()
    run.ended_well("failed", "no-approver")


def test_an_approver_renews_an_expired_plan_in_the_console(world, workspace):
    shop = workspace()
    expired, = short_lived(world, [shop], 6)
    expired.ended_well("expired")
    Visit(world.person("bob")).decide(expired, "renew")
    renewal = shop.run(expired.record["renewed_as"]).wait("awaiting_approval")
    assert renewal.record["provenance"]["renewal"]["by"] == "bob"
    renewal.cancel()
