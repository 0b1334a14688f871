"""Applies and destroys resources/ with the real AWS provider on the emulator, then writes calls.txt and the table of actions."""

import collections
import json
import pathlib
import re
import shutil
import subprocess
import tempfile

from local.deploy import find_engine
from local.stack import REGION
from tests.corpus.emulator import account
from tests.corpus.estate import mirror
from tests.permissions import table

LOG_ENTRY = re.compile(r"^\d{4}-\d\d-\d\dT", re.M)
LOG_FIELD = re.compile(r'\s(tf_rpc|tf_req_id|tf_resource_type|rpc\.method)=("[^"]*"|\S+)')


def parse_log(log: str, operation: str) -> set[str]:
    """Returns a line of calls.txt for each resource instance that the provider's debug log shows being applied."""
    instances = collections.defaultdict(set)
    for entry in LOG_ENTRY.split(log):
        fields = {name: value.strip('"').replace(" ", "") for name, value in LOG_FIELD.findall(entry)}
        if "HTTP Request Sent" in entry and fields.get("tf_rpc") == "ApplyResourceChange":
            instances[fields["tf_resource_type"], fields["tf_req_id"]].add(fields["rpc.method"].replace("/", ":"))

    return {" ".join([resource_type, operation, *sorted(calls)]) for (resource_type, _), calls in instances.items()}


def record(directory: pathlib.Path, environment: dict[str, str]) -> str:
    """Returns the content of calls.txt."""
    engine = find_engine().path
    shutil.copytree(table.RESOURCES, directory, dirs_exist_ok=True)
    provider = {"region": REGION, "s3_use_path_style": True, "max_retries": 2}
    (directory / "provider.tf.json").write_text(json.dumps({"provider": {"aws": provider}}))
    subprocess.run([engine, "init", "-no-color", f"-plugin-dir={mirror()}"], cwd=directory, env=environment, check=True)
    version, = directory.glob(".terraform/providers/*/hashicorp/aws/*")

    lines = set()
    for operation, subcommand in (("create", "apply"), ("delete", "destroy")):
        log = directory / f"{operation}.log"
        logging = {"TF_LOG_PROVIDER": "debug", "TF_LOG_SDK": "off", "TF_LOG_PATH": str(log)}
        # The provider mostly waits.
        command = [engine, subcommand, "-auto-approve", "-no-color", "-refresh=false", "-parallelism=60"]
        subprocess.run(command, cwd=directory, env=environment | logging, check=True)
        lines |= parse_log(log.read_text(errors="replace"), operation)

    return "\n".join([f"# Recorded by tests/permissions/record.py with hashicorp/aws {version.name}. Do not edit.", *sorted(lines), ""])


def main() -> None:
    with tempfile.TemporaryDirectory() as work, account(directory := pathlib.Path(work)) as environment:
        table.CALLS.write_text(record(directory, environment))
    table.main()


if __name__ == "__main__":
    main()
