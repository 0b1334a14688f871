"""The whole of `plangate-install prove`: the checks one after another, then the removal, whatever has happened."""

import collections
import contextlib
import functools
import math
import os
import shlex
import signal
import time
import traceback
from collections.abc import Callable, Iterator
from typing import Any

from ci.install import DownloadError

from .. import DeployError, errors
from ..account import Account, say
from ..install import administrator
from ..try_out.steps import Stopped
from . import removal, report, table
from .results import HELD, NOT_HELD, NOT_TRIED, NotHeld, NotTried, Result
from .table import Assumption
from .trial import Trial

SIGNALS = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)
LOCKED = "everything is deleted except the locked audit archive and the release bucket"


def announce(account: Account, name: str, chosen: list[Assumption]) -> None:
    """What the person agrees to."""
    minutes = 5 * math.ceil((sum(each.minutes for each in chosen) + table.REMOVAL_MINUTES) / 5)
    say(f"This creates the trial installation `{name}` in the account {account.number}, {account.region}, as {administrator.deployer(account)},\n"
        f"tests {len(chosen)} assumptions about AWS, and removes the trial. One of its workspaces has AdministratorAccess, and only you can propose runs "
        f"there.\nIt takes about {minutes} minutes, so your credentials must last that long, and costs less than one US dollar. Both are estimates.\n"
        "The trial's audit archive is locked for one day, so the archive bucket and the release bucket remain until then.")


@contextlib.contextmanager
def _on_signals(handler: Any) -> Iterator[None]:
    """A signal that is ignored, as under `nohup`, stays so."""
    before = {number: signal.getsignal(number) for number in SIGNALS}
    for number in SIGNALS:
        if before[number] != signal.SIG_IGN:
            signal.signal(number, handler)
    try:
        yield
    finally:
        for number, each in before.items():
            signal.signal(number, each)


def _interrupt(*_: Any) -> None:
    """Only once: `make` and `uvx` can pass on a signal that the terminal has sent, too."""
    for number in SIGNALS:
        signal.signal(number, signal.SIG_IGN)
    raise KeyboardInterrupt


def _tell(line: str) -> None:
    """A closed terminal must not stop the removal."""
    with contextlib.suppress(OSError):
        say(line)


def _outcome(check: Callable[[], str], advice: str) -> tuple[str, str, str]:
    """The outcome, its detail and the advice. Only what the trial does can refute an assumption, not a call with which the check looks at it."""
    try:
        return HELD, check(), ""
    except NotHeld as error:
        return NOT_HELD, str(error), advice
    except Stopped as stopped:
        return NOT_HELD, stopped.fault.what, advice if stopped.fault.part == "run" else stopped.fault.advice
    except DeployError as error:
        return NOT_HELD, str(error), advice
    except NotTried as error:
        return NOT_TRIED, str(error), ""
    except (*errors.AWS, DownloadError, OSError) as error:
        return NOT_TRIED, f"a request from this machine failed: {error}", ""
    except Exception as error:  # an answer that the check does not expect must not end the others
        print(traceback.format_exc())
        return NOT_TRIED, f"the check has failed: {type(error).__name__}: {error}", table.REPORT


def _record(trial: Trial, name: str, claim: str, check: Callable[[], str], advice: str) -> None:
    begun, general = time.monotonic(), advice
    with open(trial.log, "a") as log, contextlib.redirect_stdout(log):
        say(f"\n== {name}")
        outcome, detail, advice = _outcome(check, advice)
        say(f"{outcome}: {detail}")
    detail = report.scrub(detail, trial.name, report.private(trial))
    trial.results[name] = result = Result(name, outcome, detail, round(time.monotonic() - begun), advice)
    label = "If this assumption really does not hold: " if outcome == NOT_HELD and advice == general else ""
    _tell(f"{outcome:<10}{result.seconds:>4} s  {name}: {claim}\n{'':18}{detail}" + (f"\n{'':18}=> {label}{advice}" if advice else ""))


def _leave_out(trial: Trial, names: list[str]) -> None:
    trial.results.update({name: Result(name, NOT_TRIED, "not requested") for name in names})
    if names:
        _tell(f"{NOT_TRIED:<18}{', '.join(names)}: not requested")


def _check(trial: Trial, one: Assumption) -> str:
    if failed := [name for name in one.needs if trial.results[name].outcome != HELD]:
        raise NotTried(f"depends on `{failed[0]}`, which was not confirmed")
    if one.only_aws and trial.is_emulated:
        raise NotTried(f"the emulator does not support {one.only_aws}")
    return one.check(trial)


def command_to_remove(trial: Trial) -> str:
    """It finishes the removal."""
    return f"plangate-install prove --remove {shlex.quote(os.path.relpath(trial.folder))}"


def _remove(trial: Trial) -> str:
    try:
        is_gone = removal.remove(trial)
    except (*errors.AWS, OSError, RuntimeError) as error:  # botocore has no class for credentials that stay expired
        raise NotHeld(str(error)) from None
    return "everything is deleted" if is_gone else LOCKED


def prove(trial: Trial, chosen: list[Assumption]) -> None:
    """Raises a DeployError if an assumption has not held, or the trial has not come to its end."""
    say(f"\nThe installer writes to {os.path.relpath(trial.log)}. If this command is killed, remove the trial with:\n  {command_to_remove(trial)}\n")
    is_interrupted = False
    with _on_signals(_interrupt):
        try:
            _leave_out(trial, [one.name for one in table.TABLE if one not in chosen])
            for one in chosen:
                _record(trial, one.name, one.claim, functools.partial(_check, trial, one), one.advice)
        except KeyboardInterrupt:
            is_interrupted = True
        finally:
            _finish(trial)
    path = report.write(trial)
    counts = collections.Counter(each.outcome for each in trial.results.values())
    _tell(f"\n{', '.join(f'{counts[each]} {each}' for each in (HELD, NOT_HELD, NOT_TRIED))}. {os.path.relpath(path)} contains no secrets or account IDs, so "
          "you can attach it to a bug report. Do not attach the log.")
    removed = trial.results[table.REMOVAL]
    if removed.outcome != HELD:
        raise DeployError(f"the trial was not removed. Fix the cause above, and finish the removal with:\n  {command_to_remove(trial)}")
    if removed.detail == LOCKED:
        _tell(f"Delete the two remaining buckets after one day:\n  {command_to_remove(trial)}")
    if is_interrupted:
        raise DeployError("interrupted. The trial is removed")
    if failed := [each.name for each in trial.results.values() if each.outcome == NOT_HELD]:
        raise DeployError(f"these assumptions did not hold: {', '.join(failed)}")
    if trial.results["install"].outcome != HELD:
        raise DeployError("the trial could not be installed")


def _finish(trial: Trial) -> None:
    with _on_signals(signal.SIG_IGN):
        trial.results = {name: trial.results.get(name, Result(name, NOT_TRIED, "interrupted")) for name in table.NAMES}
        _tell("\nremoving the trial, which takes several minutes and cannot be interrupted")
        _record(trial, table.REMOVAL, table.REMOVAL_CLAIM, functools.partial(_remove, trial), f"plangate-install prove --remove {trial.name}")
