"""Two people finish a day in Chromium without a terminal. They start from the links in Slack and GitHub."""

import json
import re

import pytest

from console import provider_of
from gate import gate_of_its_own
from local.github import GitHub
from local.slack import CHANNEL, Slack
from local.stack import ACCOUNT
from patience import wait_until
from pull_requests import PIPELINE, TeamRepository
from test_console import WIDE, judge, sign_in_at_provider, text
from tests.page import chromium

pytestmark = pytest.mark.skipif(chromium.PROGRAM is None, reason=chromium.MISSING)

TEAMS = [f"team-{number:02}" for number in range(20)]
UNLUCKY = TEAMS[7]
GRANTS = {"paula": ("read", "propose", "read-logs"), "ruben": ("read", "approve"), PIPELINE: ("read", "propose")}
TYPO = 'output "subnet" {\n  value = cidrsubnet("10.0.0.0/16", 40, 1)\n}\n'
# The apply fails while its team has an outage, and prints the workspace's secret.
MIGRATION = """resource "terraform_data" "migration" {{
  provisioner "local-exec" {{
    command     = "echo \\"database is down for $SECRET\\"; test ! -e {outages}/${{basename(abspath(path.root))}}"
    environment = {{ SECRET = nonsensitive(var.password) }}
  }}
}}
"""
IS_DECISION_IN_VIEW = """[0, document.querySelector('.changes').offsetHeight / 2].every(top => {
  scrollTo(0, top);
  const button = document.querySelector('[value=approve]'), box = button.getBoundingClientRect();
  return document.elementFromPoint(box.x + box.width / 2, box.y + box.height / 2) === button;
})"""


@pytest.fixture(scope="module")
def world(tmp_path_factory):
    with GitHub(tmp_path_factory.mktemp("day") / "github", "git.acme.com") as github, Slack() as slack, gate_of_its_own("day", slack, github) as world:
        github.connect(world.gate.api)
        github.lift_limits()
        world.document("principal", PIPELINE, {"person": PIPELINE, "bot": True, "iam": [{"account": ACCOUNT, "role": PIPELINE}]})
        with provider_of(world) as (issuer, _):
            for name in ("paula", "ruben"):
                world.person(name)
                world.document("principal", f"{name}-sso", {"person": name, "oidc": [{"issuer": issuer, "subject": name}]})
            yield world
        world.scan_for_secrets()


@pytest.fixture
def browsers():
    with chromium.Chromium() as paula, chromium.Chromium() as ruben:
        yield paula, ruben


def wait_for(browser, words):
    def shows():
        try:
            return words in text(browser)
        except RuntimeError:  # the page is being loaded again
            return False

    wait_until(shows, f"the page to show `{words}` by itself")


def test_a_failed_plan_its_fix_twenty_approvals_a_failed_apply_its_retry_and_a_drift_check(world, browsers, tmp_path):
    paula, ruben = browsers
    github, console = world.github, world.outputs["ConsoleUrl"]
    shop = TeamRepository(world, github, "shop", tmp_path / "shop", GRANTS, environments=TEAMS,
                          rules={"apply": "after-merge", "propose_on_merge": True, "only": True}, more={"slack": {"channel": CHANNEL}})
    outage = world.stack.directory / UNLUCKY
    outage.touch()

    def read(browser, url):
        assert url.startswith(console)
        return judge(browser, world, url.removeprefix(console))

    def link_in_slack(words):
        return re.findall(f'"({re.escape(console)}[^"]+)"', json.dumps(world.slack.about(words).blocks))[-1]

    # A failed plan. Signing in returns to its page.
    typo = f"environments/{TEAMS[0]}/subnet.tf"
    change = github.open(shop.repository, "paula", "migration", {typo: TYPO})
    shop.pipeline.plans(change, expect=4)
    failed_plan, = re.findall(r"see why \[in the console\]\((.+?)\)", shop.comment(change, "see why"))
    shop.has_status(change, **{TEAMS[0]: "failed"})
    assert github.checks(change)[f"plangate/shop-{TEAMS[0]}"].fields["details_url"] == failed_plan
    for name, browser in (("paula", paula), ("ruben", ruben)):
        browser.open(failed_plan)
        sign_in_at_provider(browser, name)
        assert browser.evaluate("location.href") == failed_plan
        page = read(browser, failed_plan)
        assert "subnet.tf line 2" in page and ("insufficient address space" in page) == (name == "paula"), page

    # Its fix, with a change of all teams.
    shop.pushes("paula", change, {typo: TYPO.replace("40", "8"), "modules/database/migration.tf": MIGRATION.format(outages=outage.parent)})
    pull_request, = re.findall(r"\[Console\]\((.+?)\)", shop.comment(change, "Similar change in 19 workspaces"))
    page = read(ruben, pull_request)
    assert "Similar change in 19 workspaces" in page and "Approve and apply" not in page, page

    # One approval.
    github.review(change, "ruben")
    reported = shop.merges_and_plans_once("paula", change)
    runs = {team: shop.runs(team)[-1].wait("awaiting_approval") for team in TEAMS}
    assert {run.id for run in runs.values()} == {one["run"] for one in reported}
    assert link_in_slack("20 runs awaiting approval") == pull_request
    read(ruben, pull_request)
    ruben.view(*WIDE)
    assert ruben.evaluate(IS_DECISION_IN_VIEW)
    ruben.evaluate("document.querySelector('[data-all]').click()")
    ruben.click("[value=approve]")
    assert text(ruben).count("Approved.") == 20
    assert [team for team, run in runs.items() if run.end() != "applied"] == [UNLUCKY]

    # A failed apply.
    failed_apply = link_in_slack("comment in #1 has the next step")
    page = read(ruben, failed_apply)
    assert "database is down" not in page and "Retry" not in page, page
    shop.comment(change, "` to retry")
    page = read(paula, failed_apply)
    assert "database is down" in page and "2 of 3 done" in page, page

    # Its retry.
    outage.unlink()
    paula.click(".retry button")
    wait_for(paula, "needs approval")
    retried = paula.evaluate("location.href")
    assert "Approve and apply" not in read(paula, retried)
    read(ruben, link_in_slack("1 run awaiting approval"))
    ruben.click(f"[href='{retried.removeprefix(console)}']")
    ruben.view(*WIDE)
    assert ruben.evaluate(IS_DECISION_IN_VIEW)
    ruben.click("[value=approve]")
    shop.runs(UNLUCKY)[-1].ended_well("applied")

    # A drift check.
    paula.click(".crumbs a")
    read(paula, paula.evaluate("location.href"))
    paula.click(".check-drift button")
    wait_for(paula, "No changes")
    assert "Drift check started by paula" in read(paula, paula.evaluate("location.href"))
    assert f"shop-{UNLUCKY}" in read(paula, f"{console}/runs?mine=on&status=failed")

    sent = json.dumps([[request.body for request in github.server.requests], [message.blocks for message in world.slack.messages]])
    world.heard("GitHub and Slack", sent)
    assert "insufficient address space" not in sent and "database is down" not in sent
