"""What the owners of a team's state buckets, lock tables and keys have to allow, where the policies of a workspace's roles are not enough."""

import dataclasses
import json
from collections.abc import Iterator
from typing import Any

from .. import backend_keys, beside, kept_states
from ..account import Account
from ..backend_keys import Key
from ..kept_states import Statement
from .to_do import ToDo
from .workspaces import Workspace, live_states

GUIDE = "docs/guides/backend-access.md"
AGAIN = "Then run `plangate repo init --keep-state DIRECTORY`"


@dataclasses.dataclass(frozen=True)
class Grant(ToDo):
    """Statements for the policy of the bucket, key or table with the ARN `resource`, or else for a policy of a role."""

    resource: str | None = None


def unusable_keys(account: Account, workspace: Workspace) -> Iterator[str]:
    """The problems of a backend that no policy can open to this account."""
    told = workspace.told
    if not (backend := told.get("backend")):
        return

    def is_unusable(key: Key | None) -> bool:
        return bool(key and key.aws_managed and key.account != account.number)

    if is_unusable(backend_keys.of_state(account, told, told)):
        yield (f"the states in s3://{backend['bucket']} have the AWS managed key of another account, which no policy lets plangate use. Give them a customer "
               f"managed key, or S3's own encryption. {AGAIN} ({GUIDE}#aws-managed-keys)")
    if is_unusable(backend_keys.of_table(told, told)):
        yield (f"the lock table {backend['dynamodb_table']} has the AWS managed key of another account, which no policy lets plangate use. Give it the AWS "
               f"owned key or a customer managed key, or replace `dynamodb_table` with `use_lockfile`. {AGAIN} ({GUIDE}#aws-managed-keys)")


def to_do(account: Account, due: list[Workspace], workspaces: list[Workspace]) -> Iterator[Grant]:
    """The statements that the workspaces `due` need."""
    if not due:
        return
    states = {each.name: live_states(each, workspaces) for each in due}
    keys = _keys(account, workspaces, {kept_states.path(state) for several in states.values() for state in several})
    needed: dict[str, list[Statement]] = {}
    for each in due:
        for arn, statements in kept_states.statements(each.spec, each.identity, states[each.name], keys).items():
            needed.setdefault(arn, []).extend(statements)

    own_buckets = {each["Name"] for page in account.client("s3").get_paginator("list_buckets").paginate() for each in page["Buckets"]}
    for arn, statements in needed.items():
        _, _, service, _, owner, name = arn.split(":", 5)
        if not (name in own_buckets if service == "s3" else owner == account.number):
            is_written = any("s3:PutObject" in each["Action"] for each in statements)
            ownership = ". The bucket must own the objects that others write: disable its ACLs, or set `acl = \"bucket-owner-full-control\"`" * is_written
            yield _item("grant-backend", f"{arn} is in another account{ownership}. Add these statements to its policy", statements, arn)
        elif service == "kms":
            policy = backend_keys.policy(account, arn)
            if missing := [each for each in statements if not backend_keys.allows(policy, each)]:
                yield _item("grant-backend", f"{arn} has a key policy that does not admit plangate's roles. Add these statements to it", missing, arn)

    for each in due:
        if statements := _bucket_keys_of_sources(each.spec, states[each.name], keys):
            yield _item("grant-source-states", f"Applies of {each.name} read a state with an S3 Bucket Key that is not their own. plangate does not allow "
                        "that by itself, because it opens every object under that key which your policies let the role read. Add this to a policy in "
                        "`ApplyPolicyArns`", statements)


def _keys(account: Account, workspaces: list[Workspace], paths: set[str]) -> dict[str, Key | None]:
    """The keys of these states and of all tables, as `kept_states.statements` takes them."""
    found: dict[str, Key | None] = {}
    for each in workspaces:
        if (state := beside.shared_state(each.spec)) and kept_states.path(state) in paths:
            found[kept_states.path(state)] = backend_keys.of_state(account, each.spec, each.told)
        if key := backend_keys.of_table(each.spec, each.told):
            found[each.spec["backend"]["dynamodb_table"]] = key
    return found


def _bucket_keys_of_sources(spec: dict[str, Any], states: list[dict[str, Any]], keys: dict[str, Key | None]) -> list[Statement]:
    """For the states that the apply role reads under another bucket's or key's Bucket Key than that of its own state."""
    if not (own := spec.get("backend")):
        return []
    foreign = {(key.arn, state["bucket"]) for state in states if (key := keys.get(kept_states.path(state))) and key.bucket_key and not key.aws_managed}
    return [{"Effect": "Allow", "Action": "kms:Decrypt", "Resource": arn,
             "Condition": kept_states.through(arn, "s3", "aws:s3:arn", [f"arn:{arn.split(':')[1]}:s3:::{bucket}"])}
            for arn, bucket in sorted(foreign - {(own.get("kms_key_id"), own["bucket"])})]


def _item(code: str, text: str, statements: list[Statement], resource: str | None = None) -> Grant:
    return Grant(code, f"{text} ({GUIDE})", (",\n     ".join(map(json.dumps, statements)),), resource)
