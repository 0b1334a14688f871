"""A link from Slack only shows, in Chromium and with the roles' real permissions. The decision is made in Slack's dialog."""

import pytest

from console import link
from gate import gate_of_its_own
from local import slack_review
from local.github import GitHub
from local.slack import CHANNEL, Slack
from local.stack import ACCOUNT
from pull_requests import PIPELINE, TeamRepository
from test_console import PHONE, text
from tests.page import chromium

pytestmark = pytest.mark.skipif(chromium.PROGRAM is None, reason=chromium.MISSING)

STAGES = ["staging", "production"]
GRANTS = {"alice": ("read", "propose"), "bob": ("read", "approve"), PIPELINE: ("read", "propose")}


@pytest.fixture(scope="module")
def world(tmp_path_factory):
    with (GitHub(tmp_path_factory.mktemp("links") / "github", "git.acme.com") as github, Slack() as slack,
          gate_of_its_own("links", slack, github, SlackReviewLinks="ENABLED") as world):
        github.connect(world.gate.api)
        world.document("principal", PIPELINE, {"person": PIPELINE, "bot": True, "iam": [{"account": ACCOUNT, "role": PIPELINE}]})
        yield world
        world.scan_for_secrets()


def test_a_forwarded_link_unlocks_nothing_and_its_owner_approves_one_workspace_and_rejects_the_other(world, tmp_path):
    slack, api, bob = world.slack, world.gate.api, world.slack.user("bob")
    shop = TeamRepository(world, world.github, "shop", tmp_path / "shop", GRANTS, environments=STAGES,
                          rules={"apply": "after-merge", "propose_on_merge": True, "only": True}, more={"slack": {"channel": CHANNEL}})
    pull = shop.opens("alice", "cache", {"modules/database/cache.tf": 'resource "terraform_data" "cache" {}\n'})
    world.github.review(pull, "bob")
    shop.merges_and_plans_once("alice", pull)
    runs = {stage: shop.runs(stage)[-1].wait("awaiting_approval") for stage in STAGES}
    card = slack.about("2 runs awaiting approval")

    def read(browser, url):
        browser.view(*PHONE)
        browser.open(url)
        browser.click("button#open")
        assert "terraform_data.cache" in text(browser) and "Decide in Slack" in text(browser)
        assert not browser.evaluate("!!document.querySelector('form[method]')")

    # Alice opens bob's link first. His own press comes too late.
    with chromium.Chromium() as of_alice:
        forwarded = slack_review.ask(slack, api, card, bob)
        read(of_alice, forwarded.buttons[slack_review.OPEN_LINK]["url"])
        slack_review.press(slack, api, forwarded, slack_review.OPEN_LINK, bob)
        assert "submit" not in slack.views.pop(slack_review.open_dialog(slack, api, bob))

    with chromium.Chromium() as browser:
        # The console's own form is not sent without a workspace, and so keeps the reason.
        browser.open(link(world.person("bob")))
        browser.open(f"{world.outputs['ConsoleUrl']}/pull-request?repository={world.github.host}/acme/shop&number={pull.number}")
        assert browser.evaluate("""(() => {
          const form = document.querySelector('#decision');
          let isSent = false;
          form.addEventListener('submit', event => { isSent = true; event.preventDefault(); });
          form.reason.value = 'not today';
          form.querySelector('[value=reject]').click();
          return [isSent, form.reason.value, document.activeElement.matches('[data-all]')];
        })()""") == [False, "not today", True]

        read(browser, slack.review_link(api, card, bob))

    assert "shop-staging" in slack.decide(api, bob, workspaces=["shop-staging"])
    assert runs["staging"].end() == "applied"
    assert runs["production"].record["status"] == "awaiting_approval"
    assert "shop-production" in slack.decide(api, bob, slack_review.REJECT, ["shop-production"], "not before Monday")
    assert runs["production"].end() == "rejected"
    assert not slack.refusals
