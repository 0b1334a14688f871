"""Checks the parameters of the console."""

from collections.abc import Iterator

from .. import changes
from ..new_installation import FAILURE_LINKS, REVIEW_LINKS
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
                      f"Add {missing[0]}. See docs/guides/single-sign-on.md")
    deployed = changes.parameters(target.stack or {})
    stays_off = target.stack and "Console" not in given and deployed.get("Console") != "ENABLED"
    if stays_off and (named or "ENABLED" in map(given.get, ("ConsoleDecisions", "ConsoleActions", "ConsoleErrors", "ConsoleLogs", REVIEW_LINKS))):
        yield Finding("`parameters` has console settings, but the console is disabled.", "Set Console to ENABLED")
    elif given.get("Console") == "DISABLED" and given.get(REVIEW_LINKS, deployed.get(REVIEW_LINKS)) == "ENABLED":
        yield Finding(f"{REVIEW_LINKS} is enabled, but the console, in which these links open, is disabled.",
                      f"Set Console to ENABLED, or {REVIEW_LINKS} to DISABLED")
    elif target.stack and given.get(FAILURE_LINKS) == "ENABLED" and given.get(REVIEW_LINKS, deployed.get(REVIEW_LINKS)) != "ENABLED":
        yield Finding(f"{FAILURE_LINKS} is enabled, but has no effect without {REVIEW_LINKS}.", f"Set {REVIEW_LINKS} and Console to ENABLED")
    if given.get(SECRET):
        yield from secrets.stored(target, [given[SECRET]])
