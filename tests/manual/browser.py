"""Reads the pages that `make up` has in place of GitHub and Slack, and sends their forms."""

import html
import re
import urllib.parse
import urllib.request

from local.console_visit import Visit
from local.stack import PATIENCE, StackError, next_second, wait_for


def fetch(address: str, **form: str) -> str:
    direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    with direct.open(address, urllib.parse.urlencode(form).encode() if form else None, PATIENCE) as answer:
        return answer.read().decode()


def showing(address: str, part: str) -> str:
    """The text at an address, once it has this part."""
    try:
        return wait_for(lambda: part in (text := fetch(address)) and text, PATIENCE, f"`{part}` in {address}", pause=0.2)
    except StackError as error:
        raise AssertionError(f"{error}. It has:\n{fetch(address)}") from None


def form_in_slack(slack: str, part: str, button: str) -> dict[str, str]:
    """What a button sends of the newest message or dialog with this part, with every box checked."""
    def form() -> str | None:
        messages = (message for message in re.split("<div class='?message", fetch(slack)) if part in message)
        return next((each for message in messages for each in re.findall(r"<form.*?</form>", message, re.DOTALL) if f"<button>{button}" in each), None)

    found = wait_for(form, PATIENCE, f"`{button}` in Slack", 0.3)
    return {name: html.unescape(value) for name, value in re.findall(r'name=(\w+) value="([^"]*)"', found)}


def approve_in_slack(slack: str, title: str) -> None:
    """Bob reads the plan of the card with this title, which has one workspace, and approves it."""
    fetch(slack, **form_in_slack(slack, title, "Review as bob"))
    Visit(f"{slack.rstrip('/')}/", form_in_slack(slack, "Only visible to bob", "Read the plan")).press("Open the plan")
    fetch(slack, **form_in_slack(slack, "Only visible to bob", "Approve…"))
    fetch(slack, **form_in_slack(slack, "Approve this change", "Approve"))
    wait_for(lambda: "Approved" in fetch(slack).split("Only visible to bob")[1].partition("<div class=message>")[0], PATIENCE, "the reply to bob", 0.2)


def review_and_merge(page: str) -> None:
    next_second()
    fetch(page, action="review", person="bob")
    fetch(page, action="merge", person="alice")
