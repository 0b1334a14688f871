"""Checks the parameters of the console."""

from collections.abc import Iterator

from .. import changes
from . import secrets
from .findings import Finding, Target

TOGETHER = ("ConsoleIssuer", "ConsoleClientId")
SECRET = "ConsoleClientSecretParameter"


def sign_in(target: Target) -> Iterator[Finding]:
    """What the settings have for the console takes effect, and its secret can be read."""
    given = target.settings.parameters
    named = [name for name in (*TOGETHER, SECRET) if given.get(name)]
    missing = [name for name in TOGETHER if not given.get(name)]
    if named and missing:
        yield Finding(f"`parameters` has {named[0]} but no {missing[0]}, so people could not sign in to the console through your identity provider.",
                      f"Add {missing[0]}. See docs/guides/people.md#set-up-single-sign-on")
    stays_off = target.stack and "Console" not in given and changes.parameters(target.stack).get("Console") != "ENABLED"
    if stays_off and (named or "ENABLED" in map(given.get, ("ConsoleDecisions", "ConsoleActions", "ConsoleErrors", "ConsoleLogs"))):
        yield Finding("`parameters` has console settings, but the console is disabled.", "Set Console to ENABLED")
    if given.get(SECRET):
        yield from secrets.stored(target, [given[SECRET]])
