"""What only the logs of the control plane tell of a sample run."""

import select
import sys
import time
from typing import Any

from .. import calls, causes, errors
from ..account import Account, say
from ..causes import Cause
from ..prove.results import NOT_TRIED

# Each takes five seconds.
PRESS_PAUSES = 36
CHECK_SLACK = "In the Slack app's settings, check the Request URL under Interactivity, and the Signing Secret (docs/guides/slack.md)"


def await_press(account: Account, gate: str, run: str) -> None:
    """Offers to wait until a press on the card of the sample run has reached plangate. Only Slack can sign one."""
    calls.begin("slack-button")
    say("To try Slack's buttons, press Review on the card \"Test of the installation\" now. To skip this, press Enter.")
    since, result = time.time() - 60, (NOT_TRIED, f"No press has arrived. If somebody did press: {CHECK_SLACK}.")
    for _ in range(PRESS_PAUSES):
        lines = _logged(account, f"/{gate}/functions", since, '"a button was pressed"')
        if lines is None:
            break
        if any(run in line for line in lines):
            say("the press has reached plangate")
            calls.begin("sample-run")
            return
        if select.select([sys.stdin], [], [], account.pause)[0]:
            input()
            break
    calls.steps[-1].shortfall = result
    say(f"note: Slack's buttons are untried. If you did press one: {CHECK_SLACK}")
    calls.begin("sample-run")


def failed_calls(account: Account, gate: str, since: float) -> list[Cause]:
    """The denials and the failed connections of the functions and the runner."""
    lines = [line for group in ("functions", "runner") for line in _logged(account, f"/{gate}/{group}", since, '"failed with"') or []]
    return [each for each in dict.fromkeys(map(causes.in_log, lines)) if each and (each.action or each.code in causes.FAULTS)]


def _logged(account: Account, group: str, since: float, pattern: str) -> list[str] | None:
    """The lines of a log group that match. None if it cannot be read."""
    try:
        pages: Any = account.client("logs").get_paginator("filter_log_events").paginate(
            logGroupName=group, startTime=int(since * 1000), filterPattern=pattern, PaginationConfig={"MaxItems": 200})
        return [event["message"] for page in pages for event in page["events"]]
    except errors.AWS as error:
        say(f"note: the log {group} cannot be read: {errors.told(error)}")
        return None
