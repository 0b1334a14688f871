"""What the installer says about its first plans: each result, and what is left to do."""

import dataclasses
import enum
import shlex
from collections.abc import Iterator, Sequence
from typing import Any

from . import denied_plans, repositories, to_do
from .backend_grants import Grant
from .checkout import printable
from .installation import Installation
from .plan_results import Change, Outcome, Result
from .progress import some_of
from .to_do import ToDo
from .workspaces import Workspace

GUIDE = "docs/operate/first-plans.md"
# For people. `--json` has all of them.
MAX_SHOWN_CHANGES = 20


class Baseline(enum.StrEnum):
    """How far a workspace that can have a baseline has come. Scripts rely on the values."""

    HAS_CHANGES = "has-changes"
    UNCOMMITTED = "uncommitted"
    UNCONFIRMED = "unconfirmed"
    REFUSED = "refused"
    WAITING = "waiting"
    CONFIRMED = "confirmed"


def lines(results: list[Result]) -> list[str]:
    """Those without changes share a line, and so do those that were not planned for the same cause."""
    groups: dict[str, list[str]] = {}
    for result in results:
        if result.outcome == Outcome.NO_CHANGES or not result.run:
            groups.setdefault(_heading(result), []).append(result.workspace)
    commits = dict.fromkeys(f"  {each.branch} as last fetched, commit {each.commit[:7]}" for each in results if each.branch and each.commit)
    shown = [*commits, *(f"  {', '.join(names)}: {heading}" for heading, names in groups.items())]

    for result in results:
        if result.outcome == Outcome.NO_CHANGES or not result.run:
            continue
        shown.append(f"  {result.workspace} ({result.run}): {_heading(result)}")
        shown += [f"    denied: {each.action}{f' on {each.resource}' if each.resource else ''}" for each in result.denials]
        changes = () if result.is_new else result.changes
        shown += [f"    {_change(each)}" for each in changes[:MAX_SHOWN_CHANGES]]
        if len(changes) > MAX_SHOWN_CHANGES:
            shown.append(f"    and {len(changes) - MAX_SHOWN_CHANGES} more: plangate show {result.run}")
    return [printable(part) for line in shown for part in line.replace("\n", "\n    ").split("\n")]


def _heading(result: Result) -> str:
    count = f"{len(result.changes)} change{'s' * (len(result.changes) != 1)}"
    match result.outcome:
        case Outcome.NO_CHANGES:
            return "no changes"
        case Outcome.CHANGES:
            return f"no state yet, so the first apply makes {count}" if result.is_new else f"{count}, where none is expected"
        case Outcome.FAILED:
            return f"FAILED: {result.cause}"
        case Outcome.NOT_PLANNED:
            return f"not planned: {result.cause}"


def _change(change: Change) -> str:
    return f"{change.action} {change.address}" + (f": {some_of(list(change.attributes))}" if change.attributes else "")


@dataclasses.dataclass
class FirstPlans:
    """The last result of each workspace, and its baseline, by name."""

    one: Installation
    results: dict[str, Result] = dataclasses.field(default_factory=dict)
    baselines: dict[str, Baseline] = dataclasses.field(default_factory=dict)
    # The names of the workspaces whose baselines the control plane has refused, by its message.
    refusals: dict[str, list[str]] = dataclasses.field(default_factory=dict)

    @property
    def failed(self) -> list[str]:
        """The names of the workspaces whose plans have failed."""
        return [name for name, each in self.results.items() if each.outcome == Outcome.FAILED]

    @property
    def missing(self) -> list[tuple[str, str]]:
        """Each workspace and variable without a value."""
        return [(name, variable) for name, each in self.results.items() for variable in each.missing]

    def hold(self, name: str, change: str) -> None:
        """Notes a baseline that waits for a second administrator."""
        self.baselines[name] = Baseline.WAITING
        self.one.held_changes.append(change)

    def refuse(self, name: str, message: str) -> None:
        """Notes a baseline that was refused."""
        self.baselines[name] = Baseline.REFUSED
        self.refusals.setdefault(message, []).append(name)

    def fields(self) -> list[dict[str, Any]]:
        """For `--json`."""
        return [{"workspace": name, "id": each.identity, "outcome": each.outcome, "code": each.code, "cause": each.cause, "run": each.run,
                 "branch": each.branch, "commit": each.commit, "is_new": each.is_new, "baseline": self.baselines.get(name),
                 "denials": [fix.fields() for fix in denied_plans.fixes(each, self._workspace(name))],
                 "changes": [dataclasses.asdict(change) for change in each.changes]} for name, each in self.results.items()]

    def to_do(self, grants: Sequence[Grant] = ()) -> Iterator[ToDo]:
        """In the order in which to do it: a baseline gives readers their outputs, and the installer then repeats what is still due."""
        def is_open(fix: denied_plans.Fix) -> bool:
            """The `grants` for a backend are narrower than a denial's statement, and admit the apply role too."""
            is_granted = any(f"{fix.denial.resource}/".startswith(f"{each.resource}/") for each in grants if each.resource)
            return not (is_granted and fix.place == denied_plans.Place.RESOURCE_POLICY)

        denied = [(self._workspace(name), each) for name, each in self.results.items() if each.denials]
        yield from denied_plans.to_do(self.one, [(workspace, list(filter(is_open, denied_plans.fixes(each, workspace)))) for workspace, each in denied])

        if broken := [self.results[name] for name in self.failed if not self.results[name].denials]:
            logs = tuple(f"plangate log {each.run} plan" for each in broken if each.run)
            more = ". People with the CLI and `read-logs` can read the whole error" * bool(logs)
            yield ToDo("fix-failed-plan", f"Fix what the output above says about the plan of {_names(broken)}{more}", logs)
        if changed := [each for each in self.results.values() if each.changes and not each.is_new]:
            yield ToDo("review-changes", f"The main branch differs from what exists in {_names(changed)}. Find out why, because the next apply makes these "
                       f"changes too ({GUIDE}#if-a-plan-has-changes)", tuple(f"plangate show {each.run}" for each in changed))

        if unconfirmed := [each for name, each in self.results.items() if self.baselines.get(name) == Baseline.UNCONFIRMED]:
            yield ToDo("confirm-baseline", f"So that the first change needs no extra approval, confirm the plans of {_names(unconfirmed)} as their baseline "
                       f"({GUIDE}#confirm-the-baseline). The installer asks for that in a terminal, or an administrator runs",
                       (shlex.join(["plangate", "workspace", "acknowledge", "--baseline", *(each.run or "" for each in unconfirmed)]),))
        for message, names in self.refusals.items():
            yield ToDo("fix-baseline", printable(f"The baseline of {some_of(names)} was refused: {message.rstrip('.')}"))
        yield from self._repeat()

    def _repeat(self) -> Iterator[ToDo]:
        """The command that makes the plans which are still due."""
        elsewhere: dict[str, list[Result]] = {}
        again = []
        for name, result in self.results.items():
            if result.code == "no-checkout":
                elsewhere.setdefault(repositories.repository_of(self._workspace(name)) or "their repository", []).append(result)
            elif not result.passed or self.baselines.get(name) in (Baseline.HAS_CHANGES, Baseline.UNCOMMITTED, Baseline.REFUSED):
                again.append(result)

        for repository, results in elsewhere.items():
            yield ToDo("plan-in-checkout", f"To try the roles of {_names(results)} on their resources, run this in a checkout of {repository}",
                       (shlex.join(["plangate-install", "--settings", str(self.one.path.resolve())]),))
        if again:
            needs_files = any(each.code in ("no-branch", "not-assigned") or self.baselines.get(each.workspace) == Baseline.UNCOMMITTED for each in again)
            may_need_files = needs_files or any(each.outcome != Outcome.NOT_PLANNED and not each.denials for each in again)
            when = "Once the root modules and plangate.yaml are on the main branch," if needs_files else "Then"
            yield ToDo("plan-again", f"{when} plan {_names(again)} again",
                       (*(["git fetch origin"] * may_need_files), to_do.with_settings("plangate-install", self.one.path)))

    def _workspace(self, name: str) -> Workspace:
        return next(each for each in self.one.workspaces if each.name == name)


def _names(results: list[Result]) -> str:
    return some_of([each.workspace for each in results])
