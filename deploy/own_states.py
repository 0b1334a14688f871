"""The sealed states that began in plangate. While one manages resources and has not been downloaded, no command deletes its bucket or key."""

import pathlib
from typing import Any

from . import errors, onboard
from .account import Account
from .journal import Journal
from .migrated_states import ENTRY, item, workspace_item
from .release import digest

MIGRATED = ("adopted", "verified", "retired")


def not_downloaded(account: Account, journal: Journal, gate: dict[str, Any] | None, caller: onboard.Administrator | None,
                   identities: list[str]) -> dict[str, str]:
    """Those of the workspaces that have such a state, each with the reason. `caller` is None if the control plane does not respond."""
    is_deleted = gate is None or gate["StackStatus"].startswith("DELETE_")
    found = {}
    for identity in identities:
        if is_deleted and journal.entries.get(ENTRY + identity, {}).get("released"):
            continue
        try:
            if reason := _why_needed(account, journal.stack, caller, identity):
                found[identity] = reason
        except (*errors.AWS, KeyError, ValueError) as error:
            found[identity] = f"the record of its state cannot be read ({errors.code(error)})"
    return found


def _why_needed(account: Account, table: str, caller: onboard.Administrator | None, identity: str) -> str | None:
    known = workspace_item(account, table, identity, "KNOWN") or {}
    seen = known.get("seen", {}).get("state", {})
    if not seen.get("digest") and not known.get("unsettled"):
        return None
    migration = workspace_item(account, table, identity, "MIGRATION") or {}
    spec = (item(account, table, f"DOC#workspace#{identity}", "DOC") or {}).get("spec", {})
    if spec.get("backend") or migration.get("adopted") or migration.get("status") in MIGRATED:
        return None
    if known.get("unsettled"):
        return f"the result of the apply of {known['unsettled']} is unknown, so its state may manage resources"

    is_moved = migration.get("status") == "left" and seen["digest"] in migration.get("replaceable", [])
    if is_moved or _digest(pathlib.Path(f"{identity}.tfstate")) == seen["digest"]:
        return None
    addresses = _resources(account, table, caller, identity, seen)
    if addresses is None:
        return "its state began in plangate, and may still manage resources"
    return f"its state began in plangate, and still manages {len(addresses)} resource(s), such as {addresses[0]!r}" if addresses else None


def _resources(account: Account, table: str, caller: onboard.Administrator | None, identity: str, state: dict[str, Any]) -> list[str] | None:
    """The addresses in `state`, if they are known. Only a full apply publishes them."""
    applies = (workspace_item(account, table, identity, "APPLIES") or {}).get("applies")
    run = (item(account, table, f"RUN#{applies[-1]['run']}", "RUN") or {}) if applies else {}
    options = run.get("options", {})
    if run.get("status") != "applied" or run["apply"].get("state_after") != state or options.get("target") or options.get("exclude"):
        return None
    if options.get("destroy"):
        return []
    try:
        # The administrator role may not read what a workspace has published.
        return list(caller.ask("state", "list", identity, as_deployer=True)) if caller else None
    except onboard.CommandFailed:
        return None


def _digest(file: pathlib.Path) -> str | None:
    try:
        return f"sha256:{digest(file)}"
    except OSError:
        return None
