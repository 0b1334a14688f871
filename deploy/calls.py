"""Remembers the steps of a command, and its calls of other services: for `--verbose`, and for the report."""

import argparse
import collections
import contextlib
import dataclasses
import json
import re
import subprocess
import sys
import time
from collections.abc import Iterator
from typing import Any

from ci import install as downloads

from . import causes
from .causes import Cause

# Of each step. The last ones have ended it.
MAX_FAILURES = 20
# Where the name in a signature is not that in a policy.
SERVICES = {"monitoring": "cloudwatch"}


@dataclasses.dataclass(frozen=True)
class Call:
    """One call. `at` is its end, in seconds since 1970."""

    cause: Cause
    at: float
    seconds: float = 0

    def fields(self) -> dict[str, str]:
        """All that people can pass on. A resource names their account."""
        cause = self.cause
        fields = {"operation": cause.operation, "code": cause.code, "action": cause.action, "request": cause.request}
        return {name: value for name, value in fields.items() if value} | {"time": time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(self.at))}


@dataclasses.dataclass
class Step:
    """A part of the command, with a name that is the same in every installation."""

    name: str
    began: float = dataclasses.field(default_factory=time.time)
    failures: collections.deque[Call] = dataclasses.field(default_factory=lambda: collections.deque(maxlen=MAX_FAILURES))
    # Set if the command has gone on without it: the result in the words of the report, and a sentence that names nothing of the installation.
    shortfall: tuple[str, str] | None = None


steps = [Step("settings")]


class Verbose(argparse.Action):
    """The option `--verbose`, which every command has."""

    is_on = False

    def __call__(self, *_: Any, **__: Any) -> None:
        """Turns it on."""
        Verbose.is_on = True


def add_option(parser: argparse.ArgumentParser) -> None:
    """Adds `--verbose`."""
    parser.add_argument("--verbose", action=Verbose, nargs=0, help="print each call of another service, with its result and time")


def begin(name: str) -> None:
    """The calls from now on belong to this step."""
    steps.append(Step(name))


def note(cause: Cause, seconds: float = 0) -> None:
    """Takes a call that has ended."""
    call = Call(cause, time.time(), seconds)
    if cause.code != "OK":
        steps[-1].failures.append(call)
    if Verbose.is_on:
        fields = {"step": steps[-1].name, **call.fields(), "time": f"{seconds * 1000:.0f}ms"}
        # One write, because threads share the output.
        print(f"call: {' '.join(f'{name}={value}' for name, value in fields.items())}\n", end="", file=sys.stderr, flush=True)


@contextlib.contextmanager
def timed(operation: str) -> Iterator[None]:
    """Notes the block as one call."""
    began = time.monotonic()
    try:
        yield
    except Exception as error:
        note(causes.of_error(error, operation), time.monotonic() - began)
        raise
    note(Cause(operation, "OK"), time.monotonic() - began)


def note_command(name: str, done: subprocess.CompletedProcess[str], seconds: float) -> None:
    """Takes a command of the CLI, with the reason of its error."""
    reason = re.search(r'"reason": ?"([a-z-]+)"', done.stdout)
    code = "OK" if done.returncode == 0 else reason[1] if reason else f"exit-{done.returncode}"
    with contextlib.suppress(ValueError):  # a command with invalid arguments prints no JSON
        match json.loads(done.stdout) if done.returncode else None:
            case {"error": {"call": dict(call)}}:
                note(causes.of_fields(call))
    # The installer asks for documents to learn whether they exist.
    note(Cause(f"plangate:{name}", "OK" if code == "not-found" else code), seconds)


def watch(session: Any) -> None:
    """Notes the calls of a session of botocore, and gives its errors the name of their operation."""
    def before(model: Any, context: dict[str, Any], **_: Any) -> None:
        service = model.service_model.signing_name
        context["plangate"] = f"{SERVICES.get(service, service)}:{model.name}", time.monotonic()

    def answered(parsed: dict[str, Any], context: dict[str, Any], **_: Any) -> None:
        operation, began = context["plangate"]
        if (cause := causes.of_response(operation, parsed)).code != "OK":
            parsed["Operation"] = operation
        note(cause, time.monotonic() - began)

    def unanswered(exception: Any, context: dict[str, Any], **_: Any) -> None:
        exception.operation, began = context["plangate"]
        note(causes.of_error(exception), time.monotonic() - began)

    session.register("before-parameter-build", before)
    session.register("after-call", answered)
    session.register("after-call-error", unanswered)


downloads.observed = timed
