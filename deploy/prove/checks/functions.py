"""Lambda, and what the logs of the functions say."""

import base64
import functools
import re
from collections.abc import Callable

from ... import causes
from ..results import HELD, NotHeld, NotTried
from ..trial import Trial

DENIED = "AccessDenied|not authorized to perform"
# Lambda's own lines.
EXHAUSTED = r"Task timed out|Status: timeout|Runtime\.OutOfMemory|Runtime\.ExitError"
# How long a line may take to reach its log group.
LOG_SECONDS = 120


def _lines(trial: Trial, group: str) -> list[dict[str, str]]:
    return trial.pages("logs", "filter_log_events", "events", logGroupName=f"/{trial.name}/{group}")


def _refuse(trial: Trial, find: Callable[[str], object], functions: tuple[str, ...] = ()) -> int:
    """Raises NotHeld with what `find` finds in a line of these functions, or of any. Returns the number of lines."""
    lines = trial.until(lambda: _lines(trial, "functions"), LOG_SECONDS, "a line in the log of the functions")
    for line in lines:
        # Lambda's own lines name no function, but their stream does: DATE/FUNCTION[VERSION]ID.
        named = re.search('"function":"([a-z-]+)"', line["message"]) or re.search(f"{trial.name}-([a-z-]+)", line["logStreamName"])
        function = named[1] if named else "a function"
        if (found := find(line["message"])) and (not functions or function in functions):
            raise NotHeld(f"{function}: {found}")
    return len(lines)


def table_denial(line: str) -> causes.Cause | None:
    """Only by the function's own policy: the workarounds weaken isolation, and help against no other denial."""
    cause = causes.in_log(line)
    return cause if cause and (cause.action or "").startswith("dynamodb:") and cause.policy in (None, "identity-based policy") else None


def _around(pattern: str, text: str) -> str | None:
    """The value in a line of JSON that has the match, or else the line. None without a match."""
    if not re.search(pattern, text):
        return None
    line = next((each for each in text.splitlines() if re.search(pattern, each)), text)
    return next((each for each in re.findall(r'"((?:[^"\\]|\\.)*)"', line) if re.search(pattern, each)), line)


def _require(trial: Trial, *names: str) -> None:
    """A log without a denial shows nothing unless the functions have done their work."""
    if missing := [name for name in names if trial.results[name].outcome != HELD]:
        raise NotTried(f"the log shows no error, but the assumption `{missing[0]}` was not confirmed")


def schedules(trial: Trial) -> str:
    """Calls the target of each schedule as EventBridge does."""
    called, failed = [], []
    for rule in trial.pages("events", "list_rules", "Rules", NamePrefix=f"{trial.name}-"):
        if not rule.get("ScheduleExpression"):
            continue
        target, = trial.client("events").list_targets_by_rule(Rule=rule["Name"])["Targets"]
        function = target["Arn"].rpartition(f"{trial.name}-")[2]
        answer = trial.client("lambda").invoke(FunctionName=target["Arn"], Payload=target["Input"].encode(), LogType="Tail")
        log = base64.b64decode(answer.get("LogResult", "")).decode(errors="replace")
        called.append(function)
        if denial := _around(DENIED, log):
            failed.append(f"{function}: {denial}")
        elif "FunctionError" in answer:
            failed.append(f"{function}: {answer['Payload'].read().decode(errors='replace')}")
        elif rule["State"] != "ENABLED":
            failed.append(f"{function}: its rule is {rule['State']}")
    if failed or not called:
        raise NotHeld("; ".join(failed) or "there is no schedule")
    return ", ".join(sorted(set(called)))


def logging(trial: Trial) -> str:
    """The groups are encrypted with the key of the control plane."""
    for group in ("functions", "runner", "access"):
        trial.until(functools.partial(_lines, trial, group), LOG_SECONDS, f"a line in the log group /GATE/{group}")
    return "the functions, the runner and the API wrote log lines"


def transaction_keys(trial: Trial) -> str:
    """Of the functions that depend on it, a trial has these two."""
    if trial.gate["TransactionKeys"] != "ITEM":
        raise NotTried("with your value of TransactionKeys, plangate does not rely on this assumption")
    _refuse(trial, table_denial, ("prepare", "review"))
    _require(trial, "run", "automatic-approval")
    return "the functions `prepare` and `review` wrote their transactions"


def index_keys(trial: Trial) -> str:
    """Their schedules query the index."""
    if trial.gate["IndexKeys"] != "CHECKED":
        raise NotTried("with your value of IndexKeys, plangate does not rely on this assumption")
    _refuse(trial, table_denial, ("archive", "witness", "drift"))
    _require(trial, "schedules")
    return "the functions `archive`, `witness` and `drift` queried the index"


def permissions(trial: Trial) -> str:
    """After all runs."""
    lines = _refuse(trial, functools.partial(_around, DENIED))
    _require(trial, "run", "schedules")
    return f"no access was denied in {lines} log lines"


def limits(trial: Trial) -> str:
    """After all runs."""
    lines = _refuse(trial, functools.partial(_around, EXHAUSTED))
    _require(trial, "run")
    return f"no timeout or crash in {lines} log lines"


def streams(trial: Trial) -> str:
    """Lambda reads a stream with the role of the function."""
    def is_read(name: str) -> bool:
        mapping, = trial.client("lambda").list_event_source_mappings(FunctionName=f"{trial.name}-{name}")["EventSourceMappings"]
        result = str(mapping.get("LastProcessingResult", ""))
        if result.startswith("PROBLEM"):
            raise NotHeld(f"{name}: {result}")
        return result.startswith("OK")

    for name in ("archive", "announce"):
        trial.until(functools.partial(is_read, name), 300, f"a batch for {name}")
    return "the functions `archive` and `announce` processed their batches"
