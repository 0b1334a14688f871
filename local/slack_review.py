"""Presses Review or See why on a card in the fake Slack, and decides in the dialogs of a review, as a person would."""

import time
from collections.abc import Sequence
from typing import Any

from .stack import PATIENCE

REVIEW, SEE_WHY = "plangate.review", "plangate.see-why"
OPEN_LINK, APPROVE, REJECT = "plangate.open-link", "plangate.approve", "plangate.reject"


def press(slack: Any, api: str, message: Any, action: str, user: str) -> None:
    # With 503, plangate gives up a request that takes longer than Slack waits, as any can on a busy machine.
    deadline = time.monotonic() + PATIENCE
    while (answer := slack.press(api, message, action, user)).status == 503 and time.monotonic() < deadline:
        pass
    if answer.status != 200:
        raise AssertionError(f"{action} was answered with {answer.status}")


def ask(slack: Any, api: str, card: Any, user: str, action: str = REVIEW) -> Any:
    """Presses a button that is answered privately, and returns the reply."""
    before = len(slack.ephemeral)
    press(slack, api, card, action, user)
    return slack.wait(lambda: next((each for each in slack.ephemeral[before:] if each.reader == user), None), f"a reply to {user}")


def follow_link(slack: Any, api: str, card: Any, user: str, action: str = REVIEW) -> str | None:
    """Asks for a link, and presses its button if it has one. Returns its URL, or None if the reply has no link."""
    reply = ask(slack, api, card, user, action)
    if button := reply.buttons.get(OPEN_LINK):
        press(slack, api, reply, OPEN_LINK, user)
        return str(button["url"])
    parts = (part for block in reply.blocks for element in block.get("elements", []) for part in element["elements"])
    return next((str(part["url"]) for part in parts if part["type"] == "link"), None)


def open_dialog(slack: Any, api: str, user: str, action: str = APPROVE, reply: Any = None) -> str:
    """Presses a button beside a link, by default the user's newest. Returns the id of the dialog, once it is filled."""
    reply = reply or next(each for each in reversed(slack.ephemeral) if each.reader == user and OPEN_LINK in each.buttons)
    before = len(slack.filled)
    press(slack, api, reply, action, user)
    return str(slack.wait(lambda: next((view for view in slack.filled[before:] if slack.viewers[view] == user), None), f"a dialog for {user}"))


def decide(slack: Any, api: str, user: str, action: str = APPROVE, workspaces: Sequence[str] | None = None, reason: str | None = None) -> str:
    """Submits the dialog of the user's newest link, and accepts its critical findings. Returns the private reply."""
    view = open_dialog(slack, api, user, action)
    if "submit" not in slack.views[view]:
        raise AssertionError(f"the dialog offers nothing: {slack.views[view]['blocks']}")

    before, deadline = len(slack.ephemeral), time.monotonic() + PATIENCE
    chosen = {"workspaces": workspaces, "critical": [option["text"]["text"] for option in options(slack.views[view], "critical")]}
    while (answer := slack.submit(api, view, user, reason, chosen=chosen)).status == 503 and time.monotonic() < deadline:
        pass
    if answer.status != 200 or answer.json:
        raise AssertionError(f"the dialog was answered with {answer.status}: {answer.json}")
    del slack.views[view]
    return str(slack.wait(lambda: next((each for each in slack.ephemeral[before:] if each.reader == user), None), f"a reply to {user}").text)


def options(view: dict[str, Any], block_id: str) -> list[dict[str, Any]]:
    """The options of an input of a dialog."""
    return [option for block in view["blocks"] if block.get("block_id") == block_id for option in block["element"]["options"]]
