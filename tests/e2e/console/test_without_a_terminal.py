"""A person with only single sign-on reads errors, follows a log and asks who changed a resource, in Chromium."""

import json

import pytest

from console import JUDGES, Visit, link, proposed_by_job, provider_of
from gate import gate_of_its_own
from mischief import Post
from patience import wait_until
from runs import ACTIONS
from test_console import MARKUP, WIDE, judge, sign_in_at_provider, text
from tests import npm
from tests.page import chromium

pytestmark = [pytest.mark.skipif(chromium.PROGRAM is None, reason=chromium.MISSING), pytest.mark.xdist_group("without-a-terminal")]

FIREWALL = """
resource "terraform_data" "firewall" {
  %s = { port = 443 }
}

resource "terraform_data" "host" {
  %s = terraform_data.firewall.id

  provisioner "local-exec" {
    command = "printf '\\\\033[31m<script>alert(1)</script> booting\\\\n'; %s; echo ready"
  }
}

resource "terraform_data" "client" {
  %s = "db://${nonsensitive(var.database_password)}"
}

resource "terraform_data" "team" {
  for_each = toset(["R&D <$${x}> \\"é\\""])
}
"""


@pytest.fixture(scope="module")
def world():
    npm.installed(JUDGES)
    with gate_of_its_own("without-a-terminal") as own:
        yield own
        own.scan_for_secrets()


def shows(browser, words):
    try:
        return words in text(browser)
    except RuntimeError:  # the page is being loaded again
        return False


def test_three_typos_a_running_apply_and_who_opened_port_22(world, workspace):
    shop, post, console = workspace(grants={"alice": (*ACTIONS, "read-outputs"), "bob": ACTIONS}), Post(world, "boot"), world.outputs["ConsoleUrl"]
    with chromium.Chromium() as browser, provider_of(world) as (issuer, _):
        world.document("principal", "dana", {"person": "dana", "iam": [], "oidc": [{"issuer": issuer, "subject": "id-of-dana"}]})
        world.document("grant", "dana", {"person": "dana", "workspaces": [shop.id], "actions": ["read", "read-logs", "read-outputs"]})
        browser.view(*WIDE)
        browser.open(console)
        sign_in_at_provider(browser, "id-of-dana")

        shop.configure(FIREWALL % ("inptu", "imput", post.wait, "inpud"), "firewall.tf")
        failed = proposed_by_job(shop, "Add a firewall", 7)
        assert failed.end() == "failed"
        errors = judge(browser, world, f"/runs/{failed.id}")
        assert all(f"firewall.tf line {line}" in errors for line in (3, 7, 15)) and "plangate log" not in errors

        shop.configure(FIREWALL % ("input", "input", post.wait, "input"), "firewall.tf")
        run = proposed_by_job(shop, "Add a firewall", 7).wait("awaiting_approval")
        run.approve()
        post.reached()
        judge(browser, world, f"/runs/{run.id}")
        judge(browser, world, f"/runs/{run.id}/log/apply")
        wait_until(lambda: shows(browser, "<script>alert(1)</script> booting"), "the provisioner's output")
        assert not shows(browser, ": ready") and not shows(browser, "\x1b")
        post.open()
        wait_until(lambda: shows(browser, ": ready"), "the page to follow the log by itself")
        run.ended_well("applied")

        shop.edit("port = 443", "port = 22", "firewall.tf")
        opened = proposed_by_job(shop, f"Let the vendor in {MARKUP}", 8).wait("awaiting_approval")
        opened.approve()
        opened.ended_well("applied")
        wait_until(lambda: world.item(f"DRIFT#{shop.id}", "RESOURCES#0"), "the catalog")

        browser.view(*WIDE)
        browser.open(console)
        browser.evaluate("document.querySelector('.find input').focus()")
        browser.write("firewall")
        browser.evaluate("document.querySelector('.find').append(Object.assign(document.createElement('button'), {id: 'enter'}))")
        browser.click("#enter")
        browser.click(".found a.name")
        resource = browser.evaluate("location.pathname + location.search")
        newest = browser.evaluate("document.querySelector('.history').innerText")
        assert all(part in newest for part in (MARKUP, "443", "22", "Proposed by alice", "approved by bob")), newest

        identity = next(each["instances"][0]["attributes"]["id"] for each in json.loads(shop.state()[0])["resources"] if each["name"] == "firewall")
        assert all(part in judge(browser, world, resource) for part in (identity, "terraform_data.host"))
        assert "terraform_data.firewall" in judge(browser, world, f"/search?q={identity}")
        assert MARKUP in judge(browser, world, "/search?q=vendor")
        for name in ("client", "database"):
            assert "Add a firewall" in judge(browser, world, f"/resource?workspace={shop.id}&address=terraform_data.{name}")
        assert "terraform_data.client" not in judge(browser, world, "/search?q=db://")
        for place in (f"/runs/{run.id}/log/plan", f"/runs/{run.id}/log/apply", f"/workspaces/{shop.id}/settings", f"/workspaces/{shop.id}"):
            judge(browser, world, place)

        shown = world.person("alice").cli("state", "show", shop.name, "terraform_data.firewall").json
        assert (shown["id"], [(each["run"], each["approvers"]) for each in shown["changes"]]) == (identity, [(opened.id, ["bob"]), (run.id, ["bob"])])
        team, = (each for each in world.person("alice").cli("state", "list", shop.name).json if ".team" in each)
        assert [each["run"] for each in world.person("alice").cli("state", "show", shop.name, team).json["changes"]] == [run.id]
        world.person("bob").cli("state", "show", shop.name, "terraform_data.firewall", expect=3)

        browser.open(link(world.admin))
        for place in ("/policies", "/policies/default"):
            judge(browser, world, place)
        assert "dana" in judge(browser, world, "/people")


def test_a_withheld_id_is_in_no_log_of_the_console_and_is_not_published(world, workspace):
    world.document("policy", "hides-ids", {"schema": "plangate.policy.v1", "withhold": [{"types": ["terraform_data"], "paths": ["id"]}]})
    shop = workspace(policy="hides-ids", grants={"alice": (*ACTIONS, "read-outputs"), "bob": ACTIONS})
    run, alice = shop.applied(), Visit(world.person("alice"))
    run.settled()
    shop.edit("Summer sale", "Winter sale")
    later = shop.waiting()

    assert "Creation complete" in alice.page(f"/runs/{run.id}/log/apply") and "withhold" in alice.page(f"/runs/{later.id}/log/plan")
    places = [f"/runs/{each.id}{end}" for each in (run, later) for end in ("", "/log/plan", "/log/apply")]
    pages = json.dumps([alice.page(place) for place in (*places, f"/resource?workspace={shop.id}&address=terraform_data.banner", "/search?q=terraform_data")])
    assert [each["name"] for each in json.loads(shop.state()[0])["resources"] if each["instances"][0]["attributes"]["id"] in pages] == []
