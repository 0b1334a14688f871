"""Tries what the sample run does not: that the App can read each repository, and that GitHub's webhooks arrive."""

import time

from .. import calls
from ..account import say
from ..prove.results import NOT_HELD, NOT_TRIED
from . import app_probe, forges, github
from .app_probe import ProbeError
from .installation import Installation
from .to_do import ToDo

WEBHOOK_ENTRY = "webhook-has-arrived"
# In pauses, which take five seconds.
WEBHOOK_PAUSES = 6
CHECK_WEBHOOK = "Compare the webhook's URL and secret in the App's settings with those that `plangate-install github-app` prints"


def try_github(one: Installation) -> None:
    """What does not work is left to do, and stops nothing."""
    names = forges.repositories(one.settings, "github")
    if not names or not one.stack().get(github.APP):
        return
    calls.begin("github-app")
    readable = [name for name in names if _is_readable(one, name)]
    if readable and one.journal.entries.get(WEBHOOK_ENTRY) != (app := one.stack()[github.APP]):
        calls.begin("github-webhook")
        if _has_webhook(one, readable[0]):
            say(f"plangate's App can read {', '.join(readable)}, and GitHub's webhooks arrive")
            one.journal.write({WEBHOOK_ENTRY: app})


def _is_readable(one: Installation, name: str) -> bool:
    try:
        app_probe.repository(one.account, one.settings.stack, name)
    except ProbeError as error:
        _fall_short(one, name, error)
        return False
    return True


def _fall_short(one: Installation, name: str, error: ProbeError) -> None:
    calls.steps[-1].shortfall = (NOT_HELD if error.is_answered else NOT_TRIED, f"{error.advice}.")
    if error.is_answered:
        one.waiting.append(f"the GitHub App in {name}")
        one.to_do.append(ToDo("connect-github-app", f"{name}: {error}. Then run the installer again"))
    else:
        say(f"note: GitHub is untried, because {error}")


def _has_webhook(one: Installation, name: str) -> bool:
    status = None
    for attempt in range(WEBHOOK_PAUSES):
        try:
            status = app_probe.webhook(one.account, one.settings.stack, name, repeats=attempt == 0)
        except ProbeError as error:
            _fall_short(one, name, error)
            return False
        if status in (None, 200):
            break
        time.sleep(one.account.pause)

    if status is None:
        calls.steps[-1].shortfall = (NOT_TRIED, "GitHub remembers no webhook of the App.")
        say("note: GitHub's webhooks are untried, because it remembers none of the App")
    elif status != 200:
        calls.steps[-1].shortfall = (NOT_HELD, f"The newest webhook has the status {status}. {CHECK_WEBHOOK}.")
        one.to_do.append(ToDo("fix-webhook", f"GitHub's newest webhook has the status {status}, so comments come up to five minutes late. {CHECK_WEBHOOK}"))
    return status == 200
