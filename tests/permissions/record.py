"""Creates, updates and destroys resources/ with the real AWS provider on the emulator, then writes calls.txt and the table of actions."""

import collections
import itertools
import json
import pathlib
import re
import shutil
import subprocess
import tempfile
from typing import Any

import yaml

from local.deploy import find_engine
from local.stack import REGION
from tests.corpus.emulator import account
from tests.corpus.estate import mirror
from tests.permissions import table

LOG_ENTRY = re.compile(r"^\d{4}-\d\d-\d\dT", re.M)
LOG_FIELD = re.compile(r'\s(tf_rpc|tf_req_id|tf_resource_type|rpc\.method)=("[^"]*"|\S+)')


def parse_log(log: str) -> set[tuple[str, str]]:
    """Returns the type and the calls of each resource instance that the provider's debug log shows being applied."""
    instances = collections.defaultdict(set)
    for entry in LOG_ENTRY.split(log):
        fields = {name: value.strip('"').replace(" ", "") for name, value in LOG_FIELD.findall(entry)}
        if "HTTP Request Sent" in entry and fields.get("tf_rpc") == "ApplyResourceChange":
            instances[fields["tf_resource_type"], fields["tf_req_id"]].add(fields["rpc.method"].replace("/", ":"))

    return {(resource_type, " ".join(sorted(calls))) for (resource_type, _), calls in instances.items()}


def changed_attributes(change: dict[str, Any]) -> set[str]:
    """Returns the attributes of an update whose new value is known, and is more than another way to write an empty one."""
    before, after = change["before"] or {}, change["after"] or {}
    return {name for name in after if (before.get(name) or None) != (after[name] or None)} if change["actions"] == ["update"] else set()


class Recorder:
    """Applies the configuration in a directory again and again."""

    def __init__(self, directory: pathlib.Path, environment: dict[str, str]) -> None:
        self.directory, self.environment = directory, environment
        self.lines: set[str] = set()

    def run(self, *arguments: str, **variables: str) -> str:
        command = [str(find_engine().path), arguments[0], "-no-color", *arguments[1:]]
        return subprocess.run(command, cwd=self.directory, env=self.environment | variables, check=True, stdout=subprocess.PIPE, text=True).stdout

    def set_tags(self, **tags: str) -> None:
        provider = {"region": REGION, "s3_use_path_style": True, "max_retries": 2, "default_tags": {"tags": tags}}
        (self.directory / "provider.tf.json").write_text(json.dumps({"provider": {"aws": provider}}))

    def apply(self, *arguments: str) -> set[tuple[str, str]]:
        log = self.directory / "provider.log"
        log.unlink(missing_ok=True)
        # The provider mostly waits.
        self.run("apply", "-auto-approve", "-parallelism=60", *arguments, TF_LOG_PROVIDER="debug", TF_LOG_SDK="off", TF_LOG_PATH=str(log))
        return parse_log(log.read_text(errors="replace"))

    def record(self, operation: str, *arguments: str) -> None:
        self.lines |= {f"{resource_type} {operation} {calls}" for resource_type, calls in self.apply("-refresh=false", *arguments)}

    def record_update(self, attributes: dict[str, str], suffix: str = "") -> None:
        """Records the types whose plan changes only the attribute that `attributes` has for them, or for `*`."""
        # The emulator cannot tag an identity provider.
        self.run("plan", "-refresh=false", "-exclude=aws_iam_openid_connect_provider.this", "-out=update.tfplan")
        planned = {each["type"]: changed_attributes(each["change"]) for each in json.loads(self.run("show", "-json", "update.tfplan"))["resource_changes"]}
        for resource_type, calls in self.apply("update.tfplan"):
            attribute = attributes.get(resource_type) or attributes.get("*")
            if planned[resource_type] == {attribute}:
                self.lines.add(f"{resource_type} .{attribute}{suffix} {calls}")
            elif attribute:
                print(f"not recorded: {resource_type}.{attribute}, because the plan changes {sorted(planned[resource_type])}")


def record(directory: pathlib.Path, environment: dict[str, str]) -> str:
    """Returns the content of calls.txt."""
    shutil.copytree(table.RESOURCES, directory, dirs_exist_ok=True)
    recorder = Recorder(directory, environment)
    recorder.set_tags()
    recorder.run("init", f"-plugin-dir={mirror()}")
    version, = directory.glob(".terraform/providers/*/hashicorp/aws/*")
    recorder.record("create")
    # The emulator leaves some defaults out of its first response.
    recorder.apply("-refresh=false")

    for suffix, tags in (("", {"team": "shop", "stage": "test"}), (table.REMOVED, {"team": "shop"})):
        recorder.set_tags(**tags)
        recorder.record_update({"*": table.TAGS}, suffix)

    updates = yaml.safe_load(table.UPDATES.read_text())
    for step, values in enumerate(itertools.zip_longest(*(each.items() for each in updates.values()))):
        changed = {resource_type: value for resource_type, value in zip(updates, values, strict=True) if value}
        override = {resource_type: {"this": {attribute: value}} for resource_type, (attribute, value) in changed.items()}
        (directory / f"{step:02}_override.tf.json").write_text(json.dumps({"resource": override}))
        recorder.record_update({resource_type: attribute for resource_type, (attribute, _) in changed.items()})

    recorder.record("delete", "-destroy")
    return "\n".join([f"# Recorded by tests/permissions/record.py with hashicorp/aws {version.name}. Do not edit.", *sorted(recorder.lines), ""])


def main() -> None:
    with tempfile.TemporaryDirectory() as work, account(directory := pathlib.Path(work)) as environment:
        table.CALLS.write_text(record(directory, environment))
    table.main()


if __name__ == "__main__":
    main()
