"""Runs with the real AWS provider and the released programs, beside what a warm server does with the same engine: `init`, `plan` and `apply`.

Tasks start as late as on Fargate (aws_times.json). The provider calls the emulator, whose own processor time is not counted.
"""

import dataclasses
import mmap
import os
import pathlib
import re
import shlex
import subprocess
import time
from collections.abc import Callable
from typing import Any

from local import deploy, play
from local.stack import REGION
from patience import wait_until

SECONDS = 1800
CONFIGURATION = """
terraform {{
  required_providers {{
    aws = {{ source = "hashicorp/aws" }}
  }}
  backend "s3" {{}}
}}
provider "aws" {{
  region = "{region}"
}}
resource "aws_cloudwatch_log_group" "all" {{
  count = {count}
  name  = "/{owner}/${{count.index}}"
  tags  = {{ revision = "{revision}" }}
}}
"""
# Wraps a program, and notes its name, its beginning, and the processor time of all that it has started. `times` starts no process.
NOTED = """#!/bin/bash
begun=$EPOCHREALTIME
{prelude}
{program} "$@"
code=$?
{{ echo "{name} $begun"; times; }} >>{notes}
exit $code
"""
NOTE = re.compile(r"(\S+) (\S+)\n.*\n(\d+)m(\S+)s (\d+)m(\S+)s\n")
TASK = "task"
# More than the unpacked provider and the processes of a phase take.
PHASE_BYTES = 3 << 30


@dataclasses.dataclass(frozen=True)
class Process:
    """A task, or a command of the engine with its providers. The times are seconds."""

    name: str
    begun: float
    processor: float


@dataclasses.dataclass(frozen=True)
class Phase:
    """What a person waits for, and the processes in that time."""

    begun: float
    ended: float
    processes: list[Process]

    def processor(self, *names: str) -> float:
        """The processor time of these commands."""
        return sum(process.processor for process in self.processes if process.name in names)

    @property
    def engine(self) -> float:
        """The processor time of all commands."""
        return sum(process.processor for process in self.processes if process.name != TASK)

    @property
    def runner(self) -> float:
        """The processor time of the task without them."""
        return self.processor(TASK) - self.engine

    def until(self, name: str) -> float:
        """How long it took until this command began."""
        return min(process.begun for process in self.processes if process.name == name) - self.begun


@dataclasses.dataclass(frozen=True)
class Lap:
    """A run that brings a configuration to so many resources, and the same without plangate."""

    resources: int
    plan: Phase
    apply: Phase
    baseline: Phase

    @property
    def ratio(self) -> float:
        """The processor time of both phases, each against `init` and its command. One phase alone varies too much."""
        return (self.plan.processor(TASK) + self.apply.processor(TASK)) / (self.baseline.engine + self.baseline.processor("init"))

    @property
    def whole_ratio(self) -> float:
        """The processor time of both phases against one `init`, `plan` and `apply`."""
        return (self.plan.processor(TASK) + self.apply.processor(TASK)) / self.baseline.engine


class Bench:
    """A workspace with the AWS provider, and a warm server's folder, on one stack."""

    def __init__(self, world: Any, folder: pathlib.Path, mirror: pathlib.Path) -> None:
        self.world, self.mirror, self.server = world, mirror, folder / "server"
        self.notes, self.is_first = folder / "notes", folder / "is-first"
        self.warms_memory = False
        self.notes.touch()
        self.notes.chmod(0o666)  # the engine may be another user
        self.engine = self._noted_engine(folder / "noted-engine")
        self.shop = world.workspace(
            folder / "logs", spec={"secrets": []}, template={"plan_policies": [play.READ_ONLY], "apply_policies": [play.ADMINISTRATOR]})
        for file in self.shop.folder.iterdir():
            file.unlink()
        self.server.mkdir()
        self._configure(1)
        world.stack.client("s3").create_bucket(Bucket="warm-server", CreateBucketConfiguration={"LocationConstraint": REGION})
        self._serve("init", f"-plugin-dir={mirror}", "-backend-config=bucket=warm-server", "-backend-config=key=state", "-backend-config=use_lockfile=true")
        self.shop.configure((self.server / ".terraform.lock.hcl").read_text(), ".terraform.lock.hcl")

    def _noted_engine(self, script: pathlib.Path) -> deploy.Engine:
        engine = deploy.find_engine()
        # In the first plan, the mirror takes the place of the registry.
        prelude = (f'export PLUGIN_UNIX_SOCKET_DIR=/tmp\n[ "$1" != init ] || [ ! -e {self.is_first} ] || '
                   f'set -- "$@" -plugin-dir={shlex.quote(str(self.mirror))}')
        text = NOTED.format(prelude=prelude, program=shlex.quote(engine.path), name="$1", notes=self.notes)
        # The runner hashes its engine, so the script has as many bytes.
        script.write_text(text + "#" * os.path.getsize(engine.path))
        script.chmod(0o755 if deploy.other_user([engine.path, self.mirror]) else 0o700)
        return deploy.describe_engine(str(script))

    def note_tasks(self) -> None:
        """Puts a script in the place of the image's runner."""
        runner = self.world.stack.images / deploy.IMAGE.split(":")[0] / "runner"
        program = runner.replace(runner.with_name("noted-runner"))
        runner.write_text(NOTED.format(prelude="", program=program, name=TASK, notes=self.notes))
        runner.chmod(0o755)

    def _configure(self, count: int, revision: int = 0) -> None:
        self.shop.configure(CONFIGURATION.format(count=count, owner="gate", revision=revision, region=REGION))
        (self.server / "main.tf").write_text(CONFIGURATION.format(count=count, owner="server", revision=revision, region=REGION))

    def _serve(self, *arguments: str) -> None:
        environment = {"PATH": os.defpath, "HOME": str(self.server), "CHECKPOINT_DISABLE": "1", **self.world.stack.environment()}
        done = subprocess.run([self.engine.path, *arguments], cwd=self.server, env=environment, capture_output=True, text=True, check=False)
        assert done.returncode == 0, done.stderr

    def _phase(self, act: Callable[[], object], is_task: bool = False) -> Phase:
        """Notes what `act` causes. A task ends a little after the run has gone on."""
        if self.warms_memory:
            # In a virtual machine, the first use of free memory can cost ten times as much as the next, as processor time of whoever uses it.
            mmap.mmap(-1, PHASE_BYTES, flags=mmap.MAP_PRIVATE | mmap.MAP_POPULATE).close()
        before, begun = len(self.notes.read_text()), time.time()
        act()
        ended = time.time()
        if is_task:
            wait_until(lambda: f"{TASK} " in self.notes.read_text()[before:] and self.notes.read_text().count("\n") % 3 == 0, "the end of the task")
        found = NOTE.findall(self.notes.read_text()[before:])
        return Phase(begun, ended, [Process(name, float(at), 60 * (int(um) + int(sm)) + float(us) + float(ss)) for name, at, um, us, sm, ss in found])

    def _planned(self, *options: str) -> tuple[Any, Phase]:
        runs = []
        phase = self._phase(lambda: runs.append(self.shop.propose(*options).wait("awaiting_approval", "planned", seconds=SECONDS)), is_task=True)
        return runs[0], phase

    def _applied(self, run: Any) -> Phase:
        return self._phase(lambda: (run.decision(), run.wait("applied", seconds=SECONDS)), is_task=True)

    def first_plan(self) -> Phase:
        """The plan that stores the provider in the workspace's bucket."""
        self.is_first.touch()
        phase = self._planned("--plan-only")[1]
        self.is_first.unlink()
        return phase

    def lap(self, resources: int, revision: int = 0) -> Lap:
        """Adds resources until there are so many. Another `revision` changes a tag of each."""
        self._configure(resources, revision)
        run, plan = self._planned()
        apply = self._applied(run)
        # A warm server has its provider in memory, which the runs before may have displaced.
        for program in self.server.glob(".terraform/providers/*/*/*/*/*/terraform-provider-*"):
            with program.open("rb") as content:
                while content.read(1 << 24):
                    pass
        commands = (["init", f"-plugin-dir={self.mirror}"], ["plan", "-out=plan"], ["apply", "plan"])
        return Lap(resources, plan, apply, self._phase(lambda: [self._serve(*command) for command in commands]))

    def ahead(self, resources: int) -> Phase:
        """An apply by a task that was ready before the approval."""
        self.shop.change(apply_ahead_minutes=15)
        self._configure(resources)
        run, _ = self._planned()
        work = self.world.stack.directory / "work" / f"{run.id}-ahead"
        wait_until(lambda: any(work.glob("given/providers/*/*")), "the waiting task to unpack the provider", SECONDS)
        apply = self._applied(run)
        assert not run.tasks("apply", "STOPPED"), "another task has applied"
        self.shop.change(apply_ahead_minutes=None)
        return apply


def table(first: Phase, laps: list[Lap], ahead: Phase) -> str:
    """A line for each phase."""
    phases = {"first plan, 1": first} | {f"{name}, {lap.resources}": getattr(lap, name) for lap in laps for name in ("plan", "apply")}
    phases |= {"apply, started ahead": ahead} | {f"warm server, {lap.resources}": lap.baseline for lap in laps}
    commands = ("init", "plan", "show", "apply")
    lines = [f"{'seconds; resources':24}{'waited':>8} | processor:{''.join(f'{name:>7}' for name in (*commands, 'runner', 'all'))}"]
    for name, phase in phases.items():
        runner = max(phase.runner, 0)
        figures = (*map(phase.processor, commands), runner, phase.engine + runner)
        lines.append(f"{name:24}{phase.ended - phase.begun:8.1f} | {'':10}{''.join(f'{figure:7.1f}' for figure in figures)}")
    return "\n".join(lines)
