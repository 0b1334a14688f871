"""The format of the stored data: which one a release reads, and the migration to it. Until that has ended, the control plane answers nobody."""

import json
import pathlib
from collections.abc import Callable
from typing import Any

from . import DeployError, template

NAME = "RecordFormat"
# That of the releases which this installer installs.
CURRENT = 9


def of_stack(stack: dict[str, str]) -> int:
    """The format that the deployed functions write. Release 0.1 does not state it."""
    return int(stack.get(NAME, 1))


def is_older(stack: dict[str, str]) -> bool:
    """Whether there is a control plane, and bringing it to this release is an upgrade."""
    return bool(stack) and of_stack(stack) < CURRENT


def of_template(path: pathlib.Path) -> int:
    """The newest format that the release with this template of the control plane reads."""
    return max(map(int, template.read(path.read_text())["Parameters"].get(NAME, {}).get("AllowedValues", [1])))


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
