"""What the installer says about workspaces that keep their states in the team's own backend."""

import json
from collections.abc import Iterator
from typing import Any

from .. import kept_states
from ..account import Account
from ..kept_states import GUIDE
from .to_do import ToDo


def preview(backend: dict[str, Any] | None, is_new: bool) -> list[str]:
    """The lines for a `backend` that begins, changes or ends. Equal lines of several workspaces are shown once."""
    if not backend:
        return ["  ~ the state is no longer kept in your backend: plangate can apply once you have copied it"]

    locks = [name for name, is_taken in (("a lock file", backend.get("use_lockfile")), ("the lock in DynamoDB", backend.get("dynamodb_table"))) if is_taken]
    lock = f"  applies take {' and '.join(locks)}" if locks else "  applies take a lock file, and your own runs take no lock: add `use_lockfile = true` to them"
    lines = [f"  ~ applies write s3://{kept_states.path(backend)}", lock]
    if is_new:
        lines += ["  stop the applies of your old tool",
                  "  not protected: whoever can use your bucket reads the state's secrets, and can apply without a review. plangate only notices a write "
                  f"afterwards ({GUIDE}#what-is-not-protected)"]
    return lines


def reader_note(names: list[str]) -> str:
    """The line for a workspace whose roles get to read the states of these others."""
    return f"  its plans and applies can read the whole state of {', '.join(names)}, to get the outputs after a write from outside"


def grants(account: Account, workspaces: list[tuple[dict[str, Any], list[dict[str, Any]]]]) -> Iterator[ToDo]:
    """The statements for the buckets, keys and tables of other accounts. Each workspace's document comes with the states that it reads."""
    if not workspaces:
        return
    own_buckets = {each["Name"] for page in account.client("s3").get_paginator("list_buckets").paginate() for each in page["Buckets"]}
    needed: dict[str, list[kept_states.Statement]] = {}
    for document, states in workspaces:
        for arn, statements in kept_states.statements(document["spec"], document["id"], states).items():
            needed.setdefault(arn, []).extend(statements)

    for arn, statements in needed.items():
        _, _, service, _, owner, name = arn.split(":", 5)
        if name in own_buckets if service == "s3" else owner == account.number:
            continue
        ownership = ". The bucket must own the objects that others write: disable its ACLs, or set `acl = \"bucket-owner-full-control\"`" * (service == "s3")
        yield ToDo("grant-backend", f"{arn} is in another account{ownership}. Add these statements to its policy "
                   "(docs/guides/change-the-backend.md#a-backend-in-another-account)",
                   (",\n     ".join(map(json.dumps, statements)),))
