"""On an installation with the default answers, somebody with only Slack and a browser reads why plans and applies fail, and fixes an apply."""

import datetime
import re
import shutil

import pytest

import test_default_installation as story
from local.search import written
from local.slack_review import SEE_WHY
from tests.page import chromium

pytestmark = [pytest.mark.stack, pytest.mark.skipif(not shutil.which("gpg"), reason="needs gpg"),
              pytest.mark.skipif(not chromium.PROGRAM, reason=chromium.MISSING)]
team = story.team

PHONE = (390, 844)
RESOURCE = 'resource "terraform_data" "{}" {{\n  {}\n}}\n'
CHECK = 'lifecycle {{\n    {} {{\n      condition     = {}\n      error_message = "{}"\n    }}\n  }}'
# Each configuration, with words that only the text of its error has.
FAILING_PLANS = {
    RESOURCE.format("typo", "inptu = 1"): 'An argument named "inptu" is not expected here',
    RESOURCE.format("index", 'input = ["a"][3]'): "The given key does not identify an element",
    RESOURCE.format("missing", "input = var.size"): 'An input variable with the name "size" has not been declared',
    RESOURCE.format("early", CHECK.format("precondition", 'path.module == "x"', "The region has no capacity.")): "The region has no capacity.",
    # An error of a provider has no fixed title.
    'data "terraform_remote_state" "other" {\n  backend = "local"\n  config  = { path = "absent.tfstate" }\n}\n': "No stored state was found",
}
QUOTA = "The limit is above the quota."


def limits(size):
    """Three resources in a row, of which the second fails above 100."""
    return (RESOURCE.format("first", "input = 1")
            + RESOURCE.format("limit", f"input = {size} * terraform_data.first.output\n  " + CHECK.format("postcondition", "self.output <= 100", QUOTA))
            + RESOURCE.format("last", "input = terraform_data.limit.output"))


def test_a_colleague_with_only_slack_reads_seven_errors_and_fixes_an_apply(team):
    with chromium.Chromium() as browser:
        story.install(team)
        story.merge_the_installers_files(team)
        story.end_side_by_side_mode(team)
        story.migrate(team, browser)
        story.merge_the_installers_files(team)
        browser.view(*PHONE)

        for number, (text, error) in enumerate(FAILING_PLANS.items()):
            pull = team.github.open(team.repository, "bob", f"broken-{number}", {"app/broken.tf": text}, f"Break the plan, way {number}")
            team.job(pull, fails=True)
            see_why(team, browser, pull, "Plan failed", error)
            team.github.close(pull, "bob")

        failed = merge(team, "limits", {"app/limits.tf": limits(500)})
        page = see_why(team, browser, failed, "Apply failed", QUOTA)
        assert "of 3 done" in team.comment(failed, "1 change has not begun") and "terraform_data.first" in page
        fix(team, failed)

        script = RESOURCE.format("script", 'provisioner "local-exec" {\n    command = "exit 7"\n  }')
        see_why(team, browser, merge(team, "script", {"network/script.tf": script}), "Apply failed", "exit status 7")

    assert not any(form in team.everything_shown().encode() for form in written(story.PASSWORD)) and not team.slack.refusals
    today = datetime.datetime.now(datetime.UTC).date()
    exceptions = team.clone.plangate(f"audit report --from {today - datetime.timedelta(days=1)} --to {today}")["exceptions"]
    spans = [each for each in exceptions if "restored" in each]
    assert spans and all(each["restored"] for each in spans), spans


def merge(team, branch, files):
    pull = team.github.open(team.repository, "alice", branch, files, f"Add the {branch}")
    team.job(pull)
    team.comment(pull, "Needs a")
    if "Needs approval" in team.comment(pull, "###"):
        approve(team, f"Add the {branch}", "bob")
    team.merges(pull)
    return pull


def approve(team, title, person):
    card = team.card(title)
    team.slack.wait(lambda: "plangate.approve" in card.buttons, "the button Approve")
    team.slack.press(team.clone.stacks()["plangatetrial"]["ApiUrl"], card, "plangate.approve", team.slack.user(person))
    return card


def see_why(team, browser, pull, state, error):
    """Follows the comment to the card, and its button to the page."""
    team.comment(pull, state)
    team.github.server.wait(lambda: re.search(r"/archives/\w+/p\d", team.github.own_comments(pull)[0].body), "a link to the card", 120)
    comment = team.comment(pull, state)
    channel, moment = re.search(r"https://slack\.com/archives/(\w+)/p(\d+)", comment).groups()
    card, = (each for each in team.slack.messages if (each.channel, each.ts.replace(".", "")) == (channel, moment))
    team.slack.wait(lambda: SEE_WHY in card.buttons, "the button See why")
    assert state in card.text and error not in card.text and error not in comment
    assert team.review_link(card, "mallory", SEE_WHY) is None

    assert story.open_link(team, browser, team.review_link(card, "bob", SEE_WHY)) == "failed"
    page = story.page(team, browser)
    assert error in " ".join(page.split())
    assert browser.evaluate("!document.forms.length && document.documentElement.scrollWidth") == PHONE[0]
    return page


def fix(team, failed):
    """Bob fixes alice's merge. Without carol, each of them approves the part of the other."""
    pull = team.github.open(team.repository, "bob", "fix", {"app/limits.tf": limits(50)}, "Lower the limit")
    team.job(pull)
    comment = team.comment(pull, "alice, bob or carol approves")
    assert "paused" in comment and f"`#{failed.number}`" in comment

    approve(team, "Lower the limit", "bob")
    team.comment(pull, "alice or carol approves")
    card = approve(team, "Lower the limit", "alice")
    team.comment(pull, "### Needs a review")
    team.slack.wait(lambda: "Needs a review" in card.text, "the missing review on the card")
    team.github.review(pull, "alice")
    team.comment(pull, "### Ready to merge")
    team.slack.wait(lambda: "Ready to merge" in card.text, "the review on the card")
    run = story.newest_run(team, "app")["id"]
    assert team.clone.plangate(f"show {run} --no-projection")["run"]["checklist"]["state"] == "ready-to-merge"

    team.github.merge(pull, "bob")
    team.job(pull)
    team.comment(pull, "✅ Applied")
    assert team.clone.plangate("status")["problems"] == []
