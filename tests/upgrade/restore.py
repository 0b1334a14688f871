"""Puts a recording into a sandbox with this release's stacks, as an upgrade finds it just before the migration."""

import collections
import contextlib
import datetime
import json
from collections.abc import Iterator
from typing import Any
from unittest import mock

from deploy import stored_format
from gate import World
from local import deploy
from local.stack import Stack
from tests.upgrade.recording import Recording, pages

# What `list_event_source_mappings` returns, and `create_event_source_mapping` takes.
MAPPING_FIELDS = ("EventSourceArn", "BatchSize", "FilterCriteria", "FunctionResponseTypes", "BisectBatchOnFunctionError", "MaximumRetryAttempts")


def restore(recording: Recording, stack: Stack, github: Any) -> World:
    versions = collections.defaultdict(list)
    for stored in recording.objects:
        versions[f"{stored['Bucket']}/{stored['Key']}"].append(stored["VersionId"])
    (stack.directory / "restored-ids.json").write_text(json.dumps({"keys": recording.keys, "versions": versions}))

    # Both would write what a new installation begins with.
    with mock.patch.object(stored_format, "migrate"), mock.patch.object(World, "document"):
        world = World(stack, deploy.deploy_gate(stack, engine=deploy.quick_engine(stack), github=github), github=github)
    for workspace in recording.workspaces.values():
        signs = f"{world.gate.name}-{workspace}/PlanReceiptKey" in recording.keys
        world.gate.workspace(workspace, SignReceipts="ENABLED" if signs else "DISABLED")

    for parameter in recording.parameters:
        stack.client("ssm").put_parameter(**parameter)
    with _without_events(stack):
        for stored in recording.objects:
            fields = {name: value for name, value in stored.items() if name != "VersionId"}
            if "ObjectLockMode" in fields:
                fields["ObjectLockRetainUntilDate"] = datetime.datetime.now(datetime.UTC) + datetime.timedelta(days=1)
            stack.client("s3").put_object(**fields, Body=recording.files[f"objects/{stored['VersionId']}"])
        for table, items in recording.tables.items():
            for first in range(0, len(items), 25):
                batch = {table: [{"PutRequest": {"Item": item}} for item in items[first:first + 25]]}
                assert not stack.client("dynamodb").batch_write_item(RequestItems=batch)["UnprocessedItems"]
    return world


@contextlib.contextmanager
def _without_events(stack: Stack) -> Iterator[None]:
    """The old release has already handled each object and item."""
    events, functions = stack.client("events"), stack.client("lambda")
    rules = [rule["Name"] for rule in pages(events, "list_rules", "Rules") if rule["State"] == "ENABLED"]
    for rule in rules:
        events.disable_rule(Name=rule)
    mappings = [each for each in pages(functions, "list_event_source_mappings", "EventSourceMappings") if ":dynamodb:" in each["EventSourceArn"]]
    for mapping in mappings:
        functions.delete_event_source_mapping(UUID=mapping["UUID"])

    yield

    for rule in rules:
        events.enable_rule(Name=rule)
    for mapping in mappings:
        fields = {name: mapping[name] for name in MAPPING_FIELDS if mapping.get(name)}
        functions.create_event_source_mapping(**fields, FunctionName=mapping["FunctionArn"], StartingPosition="LATEST")
