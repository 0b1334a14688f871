"""The format of the stored data: which one a release reads, and the migration to it. Until that has ended, the control plane answers nobody."""

import json
from collections.abc import Callable
from typing import Any

from . import DeployError, template
from .release import Release

NAME = "RecordFormat"


def of_stack(stack: dict[str, str]) -> int:
    """The format that the deployed functions write, by the stack's parameters and outputs. It was a parameter from release 0.2 to 0.8."""
    return int(stack.get(NAME, 1))


def of_release(release: Release) -> int | None:
    """None for a release before 0.9."""
    output = template.read((release.folder / "gate.yaml").read_text()).get("Outputs", {}).get(NAME)
    return int(output["Value"]) if output else None


def migrate(functions: Any, outputs: dict[str, str], report: Callable[[int, int], object] = lambda documents, runs: None) -> None:
    """Brings the stored data to the format of the stack. `functions` is a client of Lambda. With nothing to do, it writes nothing."""
    while True:
        invoked = functions.invoke(FunctionName=outputs["ConfigureFunctionArn"], Payload=json.dumps({"migrate": True}))
        answer = json.load(invoked["Payload"]) or {}
        if "FunctionError" in invoked or answer.get("format") != of_stack(outputs):
            raise DeployError(f"the migration of the stored data to format {of_stack(outputs)} has stopped: {answer.get('errorMessage', answer)}. plangate is "
                              "unavailable until it ends: run the command again (docs/operate/upgrade.md#if-the-upgrade-is-interrupted)")
        report(answer["documents"], answer["runs"])
        if answer["done"]:
            return
