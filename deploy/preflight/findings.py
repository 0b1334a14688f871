"""What a check finds, and what it looks at."""

import dataclasses
import functools
from typing import Any

import botocore.exceptions

from .. import causes, errors
from ..account import Account
from ..settings import Settings
from ..template import Template

# What a call of AWS raises.
ERRORS = (botocore.exceptions.ClientError, botocore.exceptions.BotoCoreError)


@dataclasses.dataclass(frozen=True)
class Finding:
    """A problem, which stops the deployment, or a note, which does not."""

    what: str
    # What the reader should do.
    advice: str
    stops: bool = True


def note(what: str, advice: str) -> Finding:
    """A finding that does not stop the deployment."""
    return Finding(what, advice, stops=False)


def unchecked(what: str, error: Exception) -> Finding:
    """A note that a check was not possible, for example because the caller may not read something."""
    return note(f"Not checked: {what}. {errors.told(error)}", f"{errors.advice(causes.of_error(error))}. You can also deploy without the check")


@dataclasses.dataclass
class Target:
    """What is to be deployed, and where."""

    account: Account
    settings: Settings
    template: Template
    # The state machine, with its placeholders.
    definition: str
    # The stack as CloudFormation describes it, if it exists.
    stack: dict[str, Any] | None
    # That of the release, if one is chosen.
    architecture: str | None = None

    @property
    def gate(self) -> str:
        """The name with which all names begin."""
        return self.settings.stack

    @functools.cached_property
    def new(self) -> dict[str, str]:
        """The resources that the stack does not have yet, with their types."""
        existing: set[str] = set()
        if self.stack:
            pages = self.account.client("cloudformation").get_paginator("list_stack_resources").paginate(StackName=self.gate)
            existing = {each["LogicalResourceId"] for page in pages for each in page["StackResourceSummaries"]
                        if each.get("PhysicalResourceId") and each["ResourceStatus"] != "DELETE_COMPLETE"}
        return {name: each["Type"] for name, each in self.template.resources.items() if name not in existing}
