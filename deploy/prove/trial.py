"""A trial, and what the checks do with it."""

import contextlib
import dataclasses
import pathlib
import secrets
import tempfile
import time
import urllib.parse
from collections.abc import Callable, Iterator
from typing import Any, TypeVar

from .. import changes, dist, onboard
from ..account import Account
from ..places import WORK
from ..settings import Settings, load
from ..try_out.steps import TryOut
from .results import NotHeld, Result

Found = TypeVar("Found")
SETTINGS = "deploy.json"


@dataclasses.dataclass
class Trial:
    """Its folder has the settings, the log and the report."""

    account: Account
    folder: pathlib.Path
    name: str
    # As on the command line.
    release: str | None = None
    models: list[str] = dataclasses.field(default_factory=list)
    secret: str = dataclasses.field(default_factory=lambda: secrets.token_hex(16))
    # The parameters and outputs of the control plane, and of each workspace by its name.
    gate: dict[str, str] = dataclasses.field(default_factory=dict)
    workspaces: dict[str, dict[str, str]] = dataclasses.field(default_factory=dict)
    # The id of the first applied run.
    run: str = ""
    results: dict[str, Result] = dataclasses.field(default_factory=dict)

    @property
    def path(self) -> pathlib.Path:
        """The file of the settings."""
        return self.folder / SETTINGS

    @property
    def settings(self) -> Settings:
        """As they are now: the installer adds to them."""
        return load(self.path)

    @property
    def log(self) -> pathlib.Path:
        """What the installer and the checks have printed."""
        return self.folder / "log.txt"

    @property
    def work(self) -> pathlib.Path:
        """The installer's own folder, with release and programs."""
        return self.folder / "work"

    def own(self, path: pathlib.Path) -> pathlib.Path:
        """Where the trial has what an installation has at this path."""
        return self.work / path.relative_to(WORK)

    @property
    def is_emulated(self) -> bool:
        """Whether the account is on this machine."""
        return urllib.parse.urlsplit(self.client("sts").meta.endpoint_url).hostname in ("127.0.0.1", "localhost")

    def client(self, service: str) -> Any:
        """With the caller's identity."""
        return self.account.client(service)

    def pages(self, service: str, operation: str, field: str, **arguments: Any) -> list[Any]:
        """A list of AWS, from all its pages."""
        pages = self.client(service).get_paginator(operation).paginate(**arguments)
        return [each for page in pages for each in page.get(field, [])]

    def keys(self, bucket: str, prefix: str) -> list[str]:
        """The objects in a bucket of the control plane, which its output names."""
        return [each["Key"] for each in self.pages("s3", "list_objects_v2", "Contents", Bucket=self.gate[bucket], Prefix=prefix)]

    def read_stacks(self) -> None:
        """After each installation."""
        cloudformation = self.client("cloudformation")
        gate = changes.describe(cloudformation, self.name)
        self.gate = changes.parameters(gate) | changes.outputs(gate)
        for tags, stack in onboard.stacks(cloudformation, self.name):
            self.workspaces[tags[onboard.NAME]] = changes.parameters(stack) | changes.outputs(stack)

    def identity(self, workspace: str) -> str:
        """The id of a workspace."""
        return self.workspaces[workspace]["WorkspaceId"]

    def administrator(self) -> onboard.Administrator:
        """A new session, because one lasts only an hour. Nothing in the user's shell leads it to another control plane."""
        caller = onboard.Administrator(self.account, self.gate["AdministratorRoleArn"], self.gate["ApiUrl"], self.own(dist.PROGRAM))
        for environment in (caller.environment, caller.own):
            environment.update(PLANGATE_GATE=self.name, PLANGATE_ARCHIVE=self.gate["ArchiveBucket"])
            environment.pop("PLANGATE_WITNESSES", None)
        return caller

    @contextlib.contextmanager
    def runs(self, workspace: str, **fields: Any) -> Iterator[TryOut]:
        """Plays runs in a workspace, whose document has these fields meanwhile. Runs that are left are canceled, or the next would wait for them."""
        identity, engine = self.identity(workspace), self.settings.workspaces[workspace]["engine"]
        with tempfile.TemporaryDirectory(prefix="plangate-prove-") as folder:
            one = TryOut(self.account, self.gate, engine, self.administrator(), identity, pathlib.Path(folder))
            if fields:
                one.administrator.set_fields(identity, fields)
            try:
                yield one
            finally:
                caller = self.administrator()
                if one.last:
                    caller.lines("cancel", one.last)  # refused if the run has ended
                if fields:
                    caller.set_fields(identity, dict.fromkeys(fields))

    def history(self, run: str, machine: str = "MachineApplicableArn") -> list[dict[str, Any]]:
        """The events of a run's execution."""
        return self.pages("stepfunctions", "get_execution_history", "events", executionArn=self.execution(run, machine))

    def execution(self, run: str, machine: str = "MachineApplicableArn") -> str:
        """Its ARN."""
        return f"{self.gate[machine].replace(':stateMachine:', ':execution:')}:{run}"

    def tasks(self, run: str | None = None) -> list[dict[str, Any]]:
        """The tasks of the cluster, or of one run. ECS shows them for an hour after their end."""
        arns = {arn for status in ("RUNNING", "STOPPED") for arn in self.pages("ecs", "list_tasks", "taskArns", cluster=self.name, desiredStatus=status)}
        tasks = [task for arn in sorted(arns) for task in self.client("ecs").describe_tasks(cluster=self.name, tasks=[arn])["tasks"]]
        return [task for task in tasks if run in (None, variable(task, "PLANGATE_RUN"))]

    def until(self, condition: Callable[[], Found | None], seconds: int, what: str) -> Found:
        """Waits until the condition gives something. `what` has not happened otherwise."""
        deadline = time.monotonic() + seconds
        while not (found := condition()):
            if time.monotonic() > deadline:
                raise NotHeld(f"timed out after {seconds} s waiting for {what}")
            time.sleep(self.account.pause)
        return found


def variable(task: dict[str, Any], name: str) -> str:
    """An environment variable that the state machine has given to a task."""
    containers = task.get("overrides", {}).get("containerOverrides", [])
    return next((each["value"] for container in containers for each in container.get("environment", []) if each["name"] == name), "")
