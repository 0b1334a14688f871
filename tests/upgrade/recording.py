"""A recorded installation: all that a release has stored, in one archive. `record.py` writes it.

It holds only what AWS's own APIs return, so it outlives the emulator that made it.
"""

import dataclasses
import io
import json
import pathlib
import tarfile
from collections.abc import Iterator
from typing import Any

from local.stack import Stack

FIXTURES = pathlib.Path(__file__).parent / "fixtures"
ARCHIVE, CONTENTS = "installation.tar.xz", "installation.json"
# What `get_object` returns, and `put_object` takes.
OBJECT_FIELDS = ("ContentType", "Metadata", "ServerSideEncryption", "SSEKMSKeyId", "ChecksumSHA256", "ObjectLockMode", "ObjectLockRetainUntilDate")


def releases() -> list[str]:
    """The recorded releases, oldest first."""
    return sorted((path.parent.name for path in FIXTURES.glob(f"*/{ARCHIVE}")), key=lambda name: [int(part) for part in name.split(".")])


def pages(client: Any, operation: str, key: str, **arguments: Any) -> Iterator[dict[str, Any]]:
    for page in client.get_paginator(operation).paginate(**arguments):
        yield from page.get(key, [])


@dataclasses.dataclass
class Recording:
    # The ids of the runs and workspaces, by their parts in the story.
    runs: dict[str, str]
    workspaces: dict[str, str]
    # The ids of the KMS keys, by `STACK/LOGICAL_ID`. Their material is not needed: the public keys of signed receipts are SSM parameters.
    keys: dict[str, str]
    parameters: list[dict[str, str]]
    tables: dict[str, list[dict[str, Any]]]
    # The versions of an object are in the order of their writing. Each one's content is the file `objects/VERSION`.
    objects: list[dict[str, Any]]
    # By their paths: the objects, `export/` and `evidence/`.
    files: dict[str, bytes]

    @classmethod
    def from_stack(cls, stack: Stack, runs: dict[str, str], workspaces: dict[str, str], buckets: list[str], folder: pathlib.Path) -> Recording:
        """Reads a sandbox in which nothing moves. `folder` has the files that the release's CLI has exported."""
        cloudformation, dynamodb, ssm, s3 = map(stack.client, ("cloudformation", "dynamodb", "ssm", "s3"))
        keys = {f"{deployed['StackName']}/{resource['LogicalResourceId']}": resource["PhysicalResourceId"]
                for deployed in pages(cloudformation, "describe_stacks", "Stacks")
                for resource in pages(cloudformation, "list_stack_resources", "StackResourceSummaries", StackName=deployed["StackName"])
                if resource["ResourceType"] == "AWS::KMS::Key"}
        tables = {table: list(pages(dynamodb, "scan", "Items", TableName=table, ConsistentRead=True)) for table in dynamodb.list_tables()["TableNames"]}

        parameters = []
        for found in pages(ssm, "describe_parameters", "Parameters"):
            if any(workspace in found["Name"] for workspace in workspaces.values()):
                value = ssm.get_parameter(Name=found["Name"], WithDecryption=True)["Parameter"]["Value"]
                parameters.append({name: found[name] for name in ("Name", "Type", "KeyId") if found.get(name)} | {"Value": value})

        objects, files = [], {path.relative_to(folder).as_posix(): path.read_bytes() for path in sorted(folder.rglob("*")) if path.is_file()}
        for bucket in buckets:
            # The engine's locks are gone, and their old versions name the machine.
            deleted = {marker["Key"] for marker in pages(s3, "list_object_versions", "DeleteMarkers", Bucket=bucket) if marker["IsLatest"]}
            for version in reversed(list(pages(s3, "list_object_versions", "Versions", Bucket=bucket))):
                if version["Key"] not in deleted:
                    place = {"Bucket": bucket, "Key": version["Key"], "VersionId": version["VersionId"]}
                    stored = s3.get_object(**place, ChecksumMode="ENABLED")
                    objects.append(place | {name: stored[name] for name in OBJECT_FIELDS if stored.get(name)})
                    files[f"objects/{version['VersionId']}"] = stored["Body"].read()
        return cls(runs, workspaces, keys, parameters, tables, objects, files)

    @classmethod
    def load(cls, release: str) -> Recording:
        with tarfile.open(FIXTURES / release / ARCHIVE) as archive:
            files = {member.name: archive.extractfile(member).read() for member in archive}
        return cls(**json.loads(files.pop(CONTENTS)), files=files)

    def all_files(self) -> dict[str, bytes]:
        contents = {name: value for name, value in vars(self).items() if name != "files"}
        return {CONTENTS: json.dumps(contents, indent=1, default=lambda time: time.isoformat()).encode(), **self.files}

    def save(self, release: str) -> None:
        (FIXTURES / release).mkdir(parents=True, exist_ok=True)
        with tarfile.open(FIXTURES / release / ARCHIVE, "w:xz", preset=9) as archive:
            for name, content in self.all_files().items():
                member = tarfile.TarInfo(name)
                member.size = len(content)
                archive.addfile(member, io.BytesIO(content))

    def bodies(self, prefix: str, sort_key: str) -> dict[str, Any]:
        """The items of the main table whose partition key has this prefix, by the rest of that key."""
        items = (item for item in self.tables["plangate"] if item["pk"]["S"].startswith(prefix) and item["sk"]["S"] == sort_key)
        return {item["pk"]["S"].removeprefix(prefix): json.loads(item["body"]["S"]) for item in items}

    def content(self, key: str) -> bytes | None:
        """The first version of an object."""
        return next((self.files[f"objects/{stored['VersionId']}"] for stored in self.objects if stored["Key"] == key), None)

    def extract(self, name: str, folder: pathlib.Path) -> pathlib.Path:
        """Writes the directory `export` or `evidence` into `folder`."""
        for path, content in self.files.items():
            if path.startswith(f"{name}/"):
                (folder / path).parent.mkdir(parents=True, exist_ok=True)
                (folder / path).write_bytes(content)
        return folder / name
