"""The report of an installation, in the format of `prove`. It is safe to pass on, because it takes no text from AWS or from the settings."""

import contextlib
import json
import os
import sys
import time
from collections.abc import Iterator
from typing import Any

from .. import calls, causes, errors
from ..calls import Call, Step
from ..places import WORK
from ..prove.results import HELD, NOT_HELD, SCHEMA

PATH = WORK / "install-report.json"
# What is known of the installation so far.
about: dict[str, Any] = {"release": None, "architecture": None, "region": None, "engine": None}


@contextlib.contextmanager
def written() -> Iterator[None]:
    """Writes the report at the end of the block, however that ends."""
    try:
        yield
    except BaseException as error:
        if _write(error) and not isinstance(error, (KeyboardInterrupt, EOFError)):
            print(f"The report {PATH} has no secrets or names. Attach it if you report a bug.", file=sys.stderr, flush=True)
        raise
    _write(None)


def _write(error: BaseException | None) -> bool:
    ends = [*(each.began for each in calls.steps[1:]), time.time()]
    entries = [_entry(step, end, error if step is calls.steps[-1] else None) for step, end in zip(calls.steps, ends, strict=True)]
    report = {"schema": SCHEMA, **about, "emulator": bool(os.environ.get("AWS_ENDPOINT_URL")), "parameters": {}, "also_set": [], "assumptions": entries}
    try:
        PATH.write_text(json.dumps(report, indent=2) + "\n")
    except OSError:  # it must not hide the error that has ended the command
        return False
    return True


def _entry(step: Step, end: float, error: BaseException | None) -> dict[str, Any]:
    result, detail = (NOT_HELD, "") if error else step.shortfall or (HELD, "")
    # A step looks for what is missing, so only denials and failed connections are remarkable in one that has worked.
    failures = [each for each in step.failures if result == NOT_HELD or _is_trouble(each)]
    entry = {"name": step.name, "result": result, "seconds": round(end - step.began), "code": None, "detail": detail, "advice": None}
    if result == NOT_HELD and (call := _decisive(failures, error)):
        shown = " ".join(f"{name}={value}" for name, value in call.fields().items())
        is_known = _is_trouble(call) or isinstance(error, errors.AWS)
        entry |= {"code": call.cause.code, "detail": f"{detail} {shown}".strip(), "advice": _advice(call.cause) if is_known else None}
    elif error:
        entry |= {"code": type(error).__name__, "detail": "The terminal has the message, which can name your resources."}
    elif result == HELD and failures:
        entry["detail"] = "It has worked without these calls."
    return entry | {"calls": [each.fields() for each in failures]}


def _advice(cause: causes.Cause) -> str:
    """That about certificates names files of this machine."""
    return "Trust the certificate authority of the server or the proxy, with AWS_CA_BUNDLE" if cause.code == causes.TLS else errors.advice(cause)


def _is_trouble(call: Call) -> bool:
    return bool(call.cause.action) or call.cause.code in causes.FAULTS


def _decisive(failures: list[Call], error: BaseException | None) -> Call | None:
    """The call behind the error. If the error does not name one, the last that was not an ordinary look for something missing."""
    inner = error
    while inner and not isinstance(inner, errors.AWS):
        inner = inner.__context__
    if inner:
        cause = causes.of_error(inner)
        return next((each for each in reversed(failures) if each.cause == cause), Call(cause, time.time()))
    telling = [each for each in failures if _is_trouble(each) or each.cause.operation.startswith(("AWS::", "check:", "run:", "app:", "plangate:"))]
    # A check that could not look has not stopped anything, and the denial in a run says more than the run's end.
    problems = [each for each in telling if each.cause.operation.startswith("check:")]
    return next(reversed(problems or [each for each in telling if _is_trouble(each)] or telling), None)
