"""The migrated states that plangate has not given back. No command deletes their buckets or keys.

A control plane that responds knows them. Without one, the record is its table, which outlives its stack and changes in one transaction with each step of a
migration. For migrations before 0.6, which have no item there, the installer keeps the control plane's answer in the journal.
"""

import concurrent.futures
import dataclasses
import hashlib
import json
from typing import Any

from . import DeployError, changes, dist, errors, onboard
from .account import Account
from .journal import Journal
from .settings import Settings

LEAVING = "Give the states back first with `plangate repo leave` (docs/guides/leave.md#if-the-states-are-sealed)"
RECOVERING = "Take the steps that `plangate workspace get` prints first (docs/operate/recovery.md#recover-a-state-that-was-not-saved)"
GUIDE = "docs/operate/removal.md#if-plangate-is-broken-or-gone"
# Begins the entries of the journal, which end with the id of a workspace.
ENTRY = "migration/"
AT_A_TIME = 8


@dataclasses.dataclass(frozen=True)
class Holder:
    """What the control plane says about the state of a workspace."""

    name: str
    migration: dict[str, Any]
    has_only_copy: bool
    # It has no state, awaits none, and was not started empty.
    is_undecided: bool
    # It applies in the team's own backend.
    keeps_state: bool = False
    # An apply may have failed to save its state.
    has_unsaved_state: bool = False


def ask(caller: onboard.Administrator) -> dict[str, Holder]:
    """Asks about each workspace. The keys are their ids."""
    def holder(document: dict[str, Any]) -> Holder:
        answer = caller.ask("state", "leave", document["id"], "--dry-run")
        return Holder(document["spec"]["name"], answer["migration"], answer["only_copy"], answer.get("undecided", False),
                      bool(document["spec"].get("backend")), answer.get("unsaved", False))

    documents = caller.ask("workspace", "list")["documents"]
    with concurrent.futures.ThreadPoolExecutor(AT_A_TIME) as pool:
        return dict(zip([each["id"] for each in documents], pool.map(holder, documents), strict=True))


def caller_of(account: Account, settings: Settings, gate: dict[str, Any]) -> onboard.Administrator:
    """The administrator of the control plane with this stack."""
    return onboard.Administrator(account, changes.parameters(gate)["AdministratorRoleArn"], changes.outputs(gate)["ApiUrl"], dist.any_program(), settings)


def record(journal: Journal, holders: dict[str, Holder]) -> None:
    """Keeps the answers of a control plane that goes on working."""
    journal.write({ENTRY + identity: {"migration": each.migration} if each.migration.get("status") else None for identity, each in holders.items()})


def release(journal: Journal, identities: list[str]) -> None:
    """Notes that these workspaces had no only copy when the deletion of their control plane began."""
    journal.write({ENTRY + identity: journal.entries.get(ENTRY + identity, {}) | {"released": True} for identity in identities})


def keep_reading_steps(journal: Journal, steps: dict[str, str]) -> None:
    """They follow from stacks that are about to be deleted."""
    for identity, text in steps.items():
        migration = journal.entries.get(ENTRY + identity, {}).get("migration", {})
        journal.write({ENTRY + identity: {"migration": migration, "steps": text}})


def refuse_only_copies(holders: dict[str, Holder]) -> None:
    """Ends the command while `plangate repo leave` has something to give back, or a state has to be recovered."""
    if names := [f"`{each.name}`" for each in holders.values() if each.has_only_copy and (each.keeps_state or each.has_unsaved_state)]:
        raise DeployError(f"nothing was deleted, because only plangate may have the state after the last apply of {', '.join(names)}. {RECOVERING}")
    if names := [f"`{each.name}`" for each in holders.values() if each.has_only_copy]:
        raise DeployError(f"nothing was deleted, because plangate may hold the only current copy of the migrated state of {', '.join(names)}. {LEAVING}")


def not_given_back(account: Account, journal: Journal, gate: dict[str, Any] | None, identities: list[str]) -> dict[str, str]:
    """By the record: those of the workspaces whose state may have no other current copy, each with the reason."""
    is_deleted = gate is None or gate["StackStatus"].startswith("DELETE_")
    found = {}
    for identity in identities:
        try:
            entry = journal.entries.get(ENTRY + identity, {})
            if entry.get("released") and is_deleted:
                continue
            known = workspace_item(account, journal.stack, identity, "KNOWN") or {}
            migration = workspace_item(account, journal.stack, identity, "MIGRATION")
            if migration is None:
                migration = entry.get("migration") or ({"status": "verified"} if known.get("adopted") else {})
            if unsaved := known.get("unsaved"):
                found[identity] = f"the apply of {unsaved['run']} may have failed to save its state"
            elif may_be_only_copy(migration) and not _is_back(account, migration, known):
                found[identity] = f"its state was migrated from {migration.get('source', 'another backend')}, and has not been given back"
        except (*errors.AWS, KeyError, ValueError) as error:
            found[identity] = f"the record of its migration cannot be read ({errors.code(error)})"
    return found


def unsaved_key(account: Account, table: str, identity: str) -> str | None:
    """Where the workspace's own bucket has the state that an apply could not save in the team's backend."""
    try:
        unsaved = (workspace_item(account, table, identity, "KNOWN") or {}).get("unsaved")
    except (*errors.AWS, KeyError, ValueError):
        return None
    return f"sealed/{unsaved['run']}/errored.tfstate" if unsaved else None


def may_be_only_copy(migration: dict[str, Any]) -> bool:
    """The rule of `MigrationRecord::holds_only_copy`. A state that is only adopted counts until its old location is seen to have it."""
    status = migration.get("status")
    has_unexported_changes = migration.get("adopted") and migration.get("has_changes") and not migration.get("replaceable")
    return status in ("adopted", "verified", "retired") or bool(status and (migration.get("awaits_export") or has_unexported_changes))


def item(account: Account, table: str, partition: str, key: str) -> dict[str, Any] | None:
    """The body of an item in the control plane's table."""
    answer = account.client("dynamodb").get_item(TableName=table, Key={"pk": {"S": partition}, "sk": {"S": key}}, ConsistentRead=True)
    return dict(json.loads(answer["Item"]["body"]["S"])) if "Item" in answer else None


def workspace_item(account: Account, table: str, identity: str, key: str) -> dict[str, Any] | None:
    """The same for an item of a workspace."""
    return item(account, table, f"WS#{identity}", key)


def _is_back(account: Account, migration: dict[str, Any], known: dict[str, Any]) -> bool:
    """Whether the old location has all that plangate has last seen in its own state. What cannot be read proves nothing."""
    scheme, _, path = migration.get("source", "").partition("://")
    bucket, _, key = path.partition("/")
    if scheme != "s3" or known.get("unsettled"):
        return False
    try:
        content = account.client("s3").get_object(Bucket=bucket, Key=key)["Body"].read()
        state = dict(json.loads(content))
    except (*errors.AWS, TypeError, ValueError):
        return False

    seen, digest = known.get("seen", {}).get("state", {}), f"sha256:{hashlib.sha256(content).hexdigest()}"
    if migration["status"] == "adopted" and not migration.get("has_changes"):
        return bool(digest == migration.get("adopted"))
    # Only where the marker has stood can a later serial not come from the old tool's own applies.
    is_later = migration["status"] == "retired" and state.get("lineage") == seen.get("lineage", "") and state.get("serial", -1) >= seen["serial"]
    return bool(digest == seen.get("digest") or is_later)
