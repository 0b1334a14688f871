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
                 "TaskPattern": "waitForTaskToken", "Partition": partition}
        return known[name]
    return re.sub(r"\$\{(\w+)\}", value, definition)


def state_machine(target: Target) -> Iterator[Finding]:
    """Step Functions accepts the definition of a run."""
    account = target.account
    definition = rendered(target.definition, account.region, account.number, account.partition)
    told = account.client("stepfunctions").validate_state_machine_definition(definition=definition, type="STANDARD", severity="ERROR")
    if told["result"] == "FAIL":
        reasons = "; ".join(f"{each['message']} ({each.get('location', each['code'])})" for each in told["diagnostics"])
        yield Finding(f"Step Functions refuses the state machine of this release: {reasons}",
                      "This is a defect of plangate: deploy another release, and report it with this message")


def engines(settings: Settings) -> Iterator[Finding]:
    """The engine files are those of the settings. `make deploy` does not need them, but `make image` does."""
    given = settings.image.get("engines", [])
    if not given:
        yield note("`image.engines` is empty.", "Add an engine (docs/operate/deploy.md#settings)")
    for engine in (each for each in given if "file" in each):
        label, path = f"{engine['name']} {engine['version']}", pathlib.Path(engine["file"])
        if not path.is_file():
            if "RunnerImage" in settings.parameters:  # the image exists, perhaps from another machine
                continue
            yield note(f"{path} does not exist. The image needs it for {label}.", "Download the engine for Linux, and unpack its program there")
        elif (found := digest(path)) != engine.get("sha256", found):
            yield note(f"{path} has the SHA-256 {found}, and the settings have {engine['sha256']} for {label}. The image cannot have it.",
                       "Compare it with the checksums that the makers of the engine publish, and correct the file or the settings")
        elif not settings.image_has_libraries:
            try:
                program = elf.read(path)
                if program.libraries:
                    yield note(f"{path} needs libraries, and the runner's image has none.", "Take the program that the makers of the engine publish")
                elif program.loader and program.loader not in [each["path"] for each in settings.image.get("programs", [])]:
                    yield note(f"{path} needs the loader {program.loader}. The image cannot have it.",
                               "Add the loader to `image.programs` "
                               "(docs/operate/deploy.md#image), or take the program that the makers of the engine publish")
            except DeployError as error:
                yield note(f"{error}. The image cannot have it.", "Take the engine for Linux")
    known = [(engine["name"], engine["version"]) for engine in given]
    for name in settings.workspaces:
        workspace = settings.workspace(name)
        if given and (workspace["engine"]["name"], workspace["engine"]["version"]) not in known:
            yield note(f"The workspace `{name}` uses {workspace['engine']['name']} {workspace['engine']['version']}, which is not in `image.engines`.",
                       "Add this engine, or change the workspace. Its runs would fail")


