"""Presses Review or See why on a card in the fake Slack, as a person would."""

import time
from typing import Any

from .stack import PATIENCE

REVIEW, SEE_WHY = "plangate.review", "plangate.see-why"


def press_review(slack: Any, api: str, message: Any, user: str, action: str = REVIEW) -> str | None:
    """Returns the link in the private reply, or None if the reply has none."""
    before, button = len(slack.ephemeral), message.buttons[action]
    # With 503, plangate gives up a request that takes longer than Slack waits, as any can on a busy machine.
    deadline = time.monotonic() + PATIENCE
    while (answer := slack.send(api, slack.pressed(message, button, user))).status == 503 and time.monotonic() < deadline:
        pass
    if answer.status != 200:
        raise AssertionError(f"{action} was answered with {answer.status}")

    reply = slack.wait(lambda: next((each for each in slack.ephemeral[before:] if each.channel == user), None), f"a reply to {user}")
    parts = (part for block in reply.blocks for element in block.get("elements", []) for part in element["elements"])
    return next((str(part["url"]) for part in parts if part["type"] == "link"), None)
