"""Draws a card in Slack for the manual: PYTHONPATH=. .venv/bin/python tests/e2e/slack_picture.py [FOLDER]

`make pictures` runs it. FOLDER also gets the pages behind the Review button. It needs the providers of `make real-tools`.
"""

import contextlib
import pathlib
import sys
import tempfile

from console_pictures import EVERYTHING, MIRROR, RIGHTS, SSH, TABLE, waiting, with_aws
from gate import gate_of_its_own
from local import deploy, slack_blocks
from local.slack import CHANNEL, Slack
from local.stack import ROOT
from tests.page import chromium

RULE = 'resource "aws_cloudwatch_event_rule" "settle" {{\n  name = "settle"\n  schedule_expression = "rate({rate})"\n}}\n'


def main() -> None:
    pages = pathlib.Path(sys.argv[1]) if sys.argv[1:] else None
    with contextlib.ExitStack() as running:
        slack = running.enter_context(Slack())
        world = running.enter_context(gate_of_its_own("card", slack, SlackReviewLinks="ENABLED", ConsoleDecisions="DISABLED"))
        running.enter_context(world.runner(engines=[deploy.confined_engine(world.stack)], provider_mirror=MIRROR))
        folder = pathlib.Path(running.enter_context(tempfile.TemporaryDirectory()))
        (folder / "main.tf").touch()
        spec = {"name": "payments-production", "secrets": [], "slack": {"channel": CHANNEL}}
        payments = world.workspace(folder, spec=spec, grants=RIGHTS, template=EVERYTHING)

        with_aws(world, payments, TABLE.format(name="ledger") + RULE.format(rate="1 hour"))
        first = waiting(payments, "Add the ledger", 202)
        first.approve()
        first.wait("applied")
        with_aws(world, payments, TABLE.format(name="ledger").replace('"id"', '"entry"') + SSH + RULE.format(rate="5 minutes"))
        card = slack.about(waiting(payments, "Key the ledger by entry", 203).id)
        finished = slack.about(first.id)
        slack.wait(lambda: finished.headline.endswith("applied"), "the first card to finish")

        browser = running.enter_context(chromium.Chromium())
        shown = (f"<div class=message>{slack_blocks.message(each.blocks)}<p>{slack_blocks.buttons(each.blocks)}</div>" for each in (finished, card))
        (folder / "slack.html").write_text(f"<!doctype html><meta charset=utf-8><style>{slack_blocks.STYLE}</style>{''.join(shown)}")
        browser.view(680, 200)
        browser.open(folder / "slack.html")
        browser.picture(ROOT / "docs/pictures/slack-card.png", whole=True)

        if pages:
            browser.view(390, 844)
            browser.open(slack.review_link(world.gate.api, card, slack.user("bob")))
            browser.picture(pages / "review-link.png")
            browser.click("#open")
            browser.picture(pages / "review.png", whole=True)


if __name__ == "__main__":
    main()
