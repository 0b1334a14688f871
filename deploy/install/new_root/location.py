"""Proves that nothing has the location of a new state. A plan could otherwise read any state that a pull request names."""

from typing import Any

from ... import DeployError, errors
from ...account import Account
from .request import NewRoot

LOCK = ".tflock"


def urls(spec: dict[str, Any]) -> set[str]:
    """The states in S3 that a workspace has, observes or awaits."""
    states = [spec.get(field) or {} for field in ("backend", "beside", "state")]
    return {f"s3://{each['bucket']}/{each['key']}" for each in states if {"bucket", "key"} <= each.keys()} | {spec.get("old_state") or ""} - {""}


def require_unclaimed(root: NewRoot, others: list[tuple[str, set[str]]]) -> None:
    """`others` are the names of all other workspaces, with their locations."""
    for name, taken in others if root.url else []:
        if {root.url, f"{root.url}{LOCK}"} & {url + end for url in taken for end in ("", LOCK)}:
            raise DeployError(f"nothing was changed: {root.url} belongs to the workspace `{name}`. Give the new root module a key of its own")


def require_empty(account: Account, root: NewRoot) -> None:
    """What cannot be read proves nothing."""
    try:
        trace = _trace(account, root.backend) if root.backend else None
    except errors.AWS as error:
        raise DeployError(f"nothing was changed: cannot tell whether {root.url} holds a state: {errors.message(error)}") from None
    if trace:
        raise DeployError(f"nothing was changed: {root.url} {trace}, so the root module is not new. Give it another key, or move its state in "
                          "(docs/guides/root-modules.md#if-the-command-refuses)")


def _trace(account: Account, backend: dict[str, str]) -> str | None:
    """What shows that the location is or was in use."""
    bucket, key = backend["bucket"], backend["key"]
    if key.endswith(LOCK):
        return "is the name of a state's lock"

    pages = account.session.client("s3", region_name=backend["region"]).get_paginator("list_object_versions").paginate(Bucket=bucket, Prefix=key)
    versions = [(each["Key"], each["IsLatest"]) for page in pages for each in page.get("Versions", [])]
    if (key, True) in versions:
        return "already holds a state"
    if (key, False) in versions:
        return "has held a state, which the bucket's versions still have"
    if (key + LOCK, True) in versions:
        return "is locked"

    if table := backend.get("dynamodb_table"):
        dynamodb = account.session.client("dynamodb", region_name=backend["region"])
        for item in (f"{bucket}/{key}", f"{bucket}/{key}-md5"):
            if "Item" in dynamodb.get_item(TableName=table, Key={"LockID": {"S": item}}, ConsistentRead=True):
                return f"has a lock or a checksum in the table {table}"
    return None
