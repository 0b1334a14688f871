"""Who starts the installer's plans: whoever deploys, or else the administrator role, with a grant for plan-only runs in just those workspaces."""

import datetime
import hashlib
from typing import Any

from ..onboard import Administrator, CommandFailed
from . import documents
from .ci_roles import MAX_GRANT_WORKSPACES

PREFIX = "installer-plans-"
ACTION = "plan-pull-request"
TO_PLAN, TO_ADMINISTER = {"propose", ACTION}, {"administer"}
# Once a plan has seen a state, a new grant can need a second administrator. So a grant outlasts the command while a plan is due.
VALIDITY = datetime.timedelta(days=14)


def deployer_may(caller: Administrator, needed: list[set[str]], identities: list[str]) -> bool:
    """Whether whoever deploys has a permission of each of these sets, in all of these workspaces."""
    try:
        known = caller.ask("whoami", as_deployer=True)
    except CommandFailed:  # the identity that deploys need not be allowed to call the API
        return False
    return not any(_without(known, actions, identities) for actions in needed)


def permit(caller: Administrator, identities: list[str]) -> set[str]:
    """Lets the administrator role plan in these workspaces. Returns those for which that is up to a second administrator."""
    known = caller.ask("whoami")
    missing, refused = _without(known, TO_PLAN, identities), set[str]()
    until = (datetime.datetime.now(datetime.UTC) + VALIDITY).date().isoformat()
    for start in range(0, len(missing), MAX_GRANT_WORKSPACES):
        some = missing[start:start + MAX_GRANT_WORKSPACES]
        name = PREFIX + hashlib.sha256(" ".join(some).encode()).hexdigest()[:8]
        if not documents.put(caller, "grant", name, {"person": known["person"], "workspaces": some, "actions": [ACTION], "until": until}):
            refused.update(some)
    return refused


def withdraw(caller: Administrator, kept: set[str]) -> None:
    """Takes the grants away, except in the workspaces with these ids."""
    for grant in caller.ask("grant", "list")["documents"]:
        if grant["id"].startswith(PREFIX):
            if left := [each for each in grant["spec"]["workspaces"] if each in kept]:
                documents.put(caller, "grant", grant["id"], {"workspaces": left})
            else:
                documents.delete(caller, "grant", grant["id"])


def _without(whoami: dict[str, Any], actions: set[str], identities: list[str]) -> list[str]:
    granted = {scope for grant in whoami.get("grants", []) if actions & set(grant["actions"]) for scope in grant.get("workspaces", [])}
    return [] if "*" in granted else [each for each in identities if each not in granted]
