"""The workspace setting `plan_reads`: the exceptions to the plan role's denial of the account's data."""

import fnmatch
import re
from collections.abc import Iterable, Iterator
from typing import Any

from . import DeployError, beside

FIELD, PARAMETER = "plan_reads", "PlanReadArns"
GUIDE = "docs/guides/permissions.md#let-plans-read-data"
# What fits into a managed policy beside the workspace's own states. The control plane has the same limits.
MAX_ENTRIES, MAX_CHARACTERS = 60, 2400
# What the statement NeverOtherData of the templates denies.
ACTIONS = (
    "athena:GetQueryResults*", "cloudwatch:GenerateQueryResultsSummary", "cloudwatch:GetRecords", "cloudwatch:GetTelemetryQueryResults", "dax:*GetItem",
    "dax:Query", "dax:Scan", "dynamodb:*GetItem", "dynamodb:GetRecords", "dynamodb:GetShardIterator", "dynamodb:PartiQLSelect", "dynamodb:Query",
    "dynamodb:ReadDataForReplication", "dynamodb:Scan", "dynamodb:SearchVectors", "glacier:GetJobOutput", "kinesis:GetRecords", "kinesis:GetShardIterator",
    "kinesis:SubscribeToShard", "logs:FilterLogEvents", "logs:GetLogEvents", "logs:GetLogRecord", "logs:GetQueryResults", "logs:StartLiveTail",
    "logs:StartQuery", "mediastore:GetObject", "rds:Download*", "s3:GetObject*", "s3-object-lambda:GetObject*", "s3-outposts:GetObject*",
    "s3express:CreateSession", "s3tables:GetTableData", "s3vectors:GetVectors", "s3vectors:ListVectors", "s3vectors:QueryVectors", "sdb:GetAttributes",
    "sdb:Select", "sqs:ReceiveMessage",
)


def cures(action: str) -> bool:
    """Whether the setting decides on this action."""
    return any(fnmatch.fnmatchcase(action, pattern) for pattern in ACTIONS)


def includes(entries: Iterable[str], arn: str) -> bool:
    """Whether an entry allows all that `arn` names, which can be a pattern too."""
    def expression(pattern: str) -> str:
        return "".join({"*": ".*", "?": "[^*]"}.get(character) or re.escape(character) for character in pattern)

    return any(re.fullmatch(expression(each), arn) for each in entries)


def problem(entries: list[str]) -> str | None:
    """Why the entries do not fit into the policy."""
    characters = sum(map(len, entries))
    if len(entries) <= MAX_ENTRIES and characters <= MAX_CHARACTERS:
        return None
    return (f"`{FIELD}` has {len(entries)} entries with {characters} characters, but an IAM policy has room for {MAX_ENTRIES} with {MAX_CHARACTERS}: "
            f"combine entries with `*` ({GUIDE})")


def entry(pattern: str) -> str:
    """The narrowest entry for an ARN or a pattern of ARNs. A parameter cannot have every character."""
    return re.sub(r'[^!-~]|[,$"\\]', "?", pattern)


def own_state(partition: str, spec: dict[str, Any]) -> list[str]:
    """The entry for a state that the setting `state` puts into a bucket of the team. The template knows the other places."""
    state = spec.get("state") or {}
    if beside.shared_state(spec) or not {"bucket", "key"} <= state.keys() or state["bucket"].startswith("plangate-ws-"):
        return []
    return [entry(f"arn:{partition}:s3:::{state['bucket']}/{state['key']}").replace("*", "?")]


def parameters(partition: str, spec: dict[str, Any]) -> dict[str, str]:
    """The parameter of the workspace's stack."""
    entries = spec.get(FIELD) or []
    if why := problem(entries):
        raise DeployError(why)
    return {PARAMETER: ",".join([*entries, *own_state(partition, spec)])}


def opened_states(partition: str, entries: list[str], others: dict[str, dict[str, Any]]) -> Iterator[str]:
    """The names of the `others` whose states in the team's buckets a wildcard opens. An exact entry is meant."""
    patterns = [each for each in entries if "*" in each]
    for name, spec in others.items():
        if (state := beside.shared_state(spec)) and includes(patterns, f"arn:{partition}:s3:::{state['bucket']}/{state['key']}"):
            yield name
