"""Checks the state machine, and the engines of the runner's image."""

import pathlib
import re
from collections.abc import Iterator

from .. import DeployError, elf
from ..release import digest
from ..settings import Settings
from .findings import Finding, Target, note


def rendered(definition: str, region: str, account: str, partition: str) -> str:
    """The definition with a valid value for each placeholder."""
    def value(found: re.Match[str]) -> str:
        name = found[1]
        if name.endswith("Function"):
            return f"arn:{partition}:lambda:{region}:{account}:function:{name}"
        known = {"Cluster": f"arn:{partition}:ecs:{region}:{account}:cluster/plangate", "Subnets": "subnet-1,subnet-2", "SecurityGroup": "sg-1",
                 "TaskDefinition": f"arn:{partition}:ecs:{region}:{account}:task-definition/plangate-runner:1", "AssignPublicIp": "ENABLED",
                 "Partition": partition}
        return known[name]
    return re.sub(r"\$\{(\w+)\}", value, definition)


def state_machine(target: Target) -> Iterator[Finding]:
    """Step Functions accepts the definition of a run."""
    account = target.account
    definition = rendered(target.definition, account.region, account.number, account.partition)
    told = account.client("stepfunctions").validate_state_machine_definition(definition=definition, type="STANDARD", severity="ERROR")
    if told["result"] == "FAIL":
        reasons = "; ".join(f"{each['message']} ({each.get('location', each['code'])})" for each in told["diagnostics"])
        yield Finding(f"Step Functions rejects the state machine of this release: {reasons}",
                      "This is a bug in plangate: deploy another release, and report the bug with this message")


def engines(settings: Settings) -> Iterator[Finding]:
    """The engine files are those of the settings."""
    given = settings.image.get("engines", [])
    if not given:
        yield note("`image.engines` is empty.", "Add an OpenTofu or Terraform version (docs/operate/settings.md#settings)")
    for engine in (each for each in given if "file" in each):
        label, path = f"{engine['name']} {engine['version']}", pathlib.Path(engine["file"])
        if not path.is_file():
            if "RunnerImage" in settings.parameters:  # the image exists, perhaps from another machine
                continue
            yield note(f"{path} does not exist. The runner image needs this file for {label}.",
                       "Download the Linux build of OpenTofu or Terraform, and unpack the binary to that path")
        elif (found := digest(path)) != engine.get("sha256", found):
            yield note(f"{path} has the SHA-256 {found}, but the settings file has {engine['sha256']} for {label}. The file cannot be added to the runner "
                       "image.",
                       "Compare the file with the official checksums of OpenTofu or Terraform, and correct the file or its `sha256`")
        elif not settings.image_has_libraries:
            try:
                program = elf.read(path)
                if program.libraries:
                    yield note(f"{path} needs shared libraries, but the runner image has none.", "Use the official OpenTofu or Terraform binary")
                elif program.loader and program.loader not in [each["path"] for each in settings.image.get("programs", [])]:
                    yield note(f"{path} needs the dynamic loader {program.loader}, which the runner image does not have.",
                               "Add the loader to `image.programs` (docs/guides/programs.md#image), or use the official OpenTofu or Terraform binary")
            except DeployError as error:
                yield note(f"{error}. The file cannot be added to the runner image.", "Use the Linux build of OpenTofu or Terraform")
    known = [(engine["name"], engine["version"]) for engine in given]
    for name in settings.workspaces:
        workspace = settings.workspace(name)
        if given and (workspace["engine"]["name"], workspace["engine"]["version"]) not in known:
            yield note(f"The workspace `{name}` uses {workspace['engine']['name']} {workspace['engine']['version']}, which is not in `image.engines`.",
                       "Add this version to `image.engines`, or change the workspace's `engine`. Otherwise its runs will fail")


