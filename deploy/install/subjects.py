"""Follows a repository on GitHub whose jobs get another subject. A role follows the repository's ID, and never its name alone."""

import re
from collections.abc import Callable
from typing import Any

from ..account import say

WITH_IDS = "subject_with_ids"


def of_repository(repository: dict[str, Any], claim: dict[str, Any]) -> dict[str, str]:
    """How the subjects begin today, and how they begin once the repository has opted in to IDs."""
    owner, _, name = repository["full_name"].partition("/")
    return {"subject": claim.get("sub_claim_prefix") or f"repo:{repository['full_name']}",
            WITH_IDS: f"repo:{owner}@{repository['owner']['id']}/{name}@{repository['id']}"}


def trusted(connection: dict[str, Any]) -> list[str]:
    """The beginnings that the roles of a repository trust."""
    return list(dict.fromkeys(connection[name] for name in ("subject", WITH_IDS) if name in connection))


def settle(name: str, known: dict[str, Any], now: dict[str, str], agrees: Callable[[str], bool]) -> tuple[dict[str, str], bool]:
    """What the roles are to trust, and whether the jobs of the repository with this name can then sign in."""
    stored = next((each for each in reversed(trusted(known)) if _id(each)), None)
    # Without a stored ID, an unchanged subject is trusted already, so its stricter form adds nobody.
    if _id(stored) == _id(now[WITH_IDS]) if stored else known["subject"] == now["subject"]:
        return now, True

    say(f"{name} may be another repository than the one that was connected:\n  the roles trust  {' and '.join(trusted(known))}\n"
        f"  GitHub now has   {now[WITH_IDS]}")
    if agrees("Let the jobs of the repository that now has this name sign in?"):
        return now, True
    # The form without IDs would let the other repository in.
    return {"subject": stored or known["subject"]}, False


def _id(subject: str | None) -> str | None:
    found = re.search(r"@(\d+)$", subject or "")
    return found[1] if found else None
