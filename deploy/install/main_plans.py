"""Plans workspaces from the main branch with their own roles, in runs that can never be applied."""

import contextlib
import dataclasses
import graphlib
import threading
import time
from collections.abc import Callable, Iterator
from typing import Any

from .. import DeployError
from ..account import say
from ..onboard import Administrator, CommandFailed
from . import checkout, main_branch, missing_values, plan_grants, repositories, workspaces
from .checkout import Checkout
from .installation import Installation
from .plan_results import Outcome, Result
from .workspaces import Workspace

MESSAGE = "Plan of the main branch by plangate-install"
UNSUCCESSFUL = ("failed", "canceled", "expired", "rejected")
ENDED = ("no_changes", "planned", *UNSUCCESSFUL)
# The control plane ends a plan at its time limit. A run can wait for capacity before that.
MAX_WAIT_SECONDS = 2 * 3600
# A session lasts an hour.
SESSION_SECONDS = 1200
# A state has to be started or copied first, which the installer's summary advises.
WITHOUT_STATE = ("state-missing", "state-not-adopted")


def plan(one: Installation, chosen: list[Workspace], here: Checkout | None = None, begun: dict[str, str] | None = None,
         on_start: Callable[[Workspace, str], object] = lambda *_: None) -> list[Result]:
    """Plans each workspace once, and waits. The results are in dependency order.

    `here` replaces the checkout around the working directory. `begun` has the runs of an interrupted command by workspace id, and `on_start` gets new ones.
    """
    planner = _Planner(one, begun or {}, on_start)
    ordered = _in_order(chosen, one.workspaces)
    planner.start(ordered, here or checkout.find(one.settings.repositories) or checkout.without_remote())
    results = []
    for number, workspace in enumerate(ordered, 1):
        results.append(planner.results.get(workspace.identity) or planner.wait(workspace))
        if len(planner.runs) > workspaces.AT_A_TIME:
            say(f"  {number} of {len(ordered)}: {workspace.name}")
    return results


def by_branch(one: Installation, chosen: list[Workspace], here: Checkout | None) -> dict[str | None, list[Workspace]]:
    """The workspaces that belong to the checkout, by the branch whose merges they apply."""
    found: dict[str | None, list[Workspace]] = {}
    for workspace in chosen:
        if _belongs_to(workspace, here):
            found.setdefault(repositories.branch_of(one.settings, workspace), []).append(workspace)
    return found


def _belongs_to(workspace: Workspace, here: Checkout | None) -> bool:
    """Another repository can have a directory of the same name."""
    return here is not None and repositories.repository_of(workspace) in ("", here.repository.lower())


def _in_order(chosen: list[Workspace], listed: list[Workspace]) -> list[Workspace]:
    """A plan publishes no outputs, so none waits for another. The order puts a cause before its consequences."""
    ids = {alias: each.identity for each in listed for alias in each.aliases}
    graph = {each.identity: [ids.get(read["workspace"], "") for read in each.spec.get("reads", [])] for each in chosen}
    try:
        order = list(graphlib.TopologicalSorter(graph).static_order())
    except graphlib.CycleError:  # workspaces can read each other
        return chosen
    return sorted(chosen, key=lambda each: order.index(each.identity))


@dataclasses.dataclass
class _Planner:
    one: Installation
    begun: dict[str, str]
    on_start: Callable[[Workspace, str], object]
    # Each workspace ends up in one of these two, by its id.
    runs: dict[str, str] = dataclasses.field(default_factory=dict)
    results: dict[str, Result] = dataclasses.field(default_factory=dict)
    session: tuple[float, Administrator] | None = None
    lock: threading.RLock = dataclasses.field(default_factory=threading.RLock)

    @property
    def caller(self) -> Administrator:
        with self.lock:
            if not self.session or time.monotonic() > self.session[0]:
                self.session = (time.monotonic() + SESSION_SECONDS, self.one.administrator())
            return self.session[1]

    def open(self, several: list[Workspace]) -> list[Workspace]:
        """Those that have neither a run nor a result."""
        return [each for each in several if each.identity not in self.runs and each.identity not in self.results]

    def skip(self, several: list[Workspace], code: str, cause: str) -> None:
        self.results |= {each.identity: Result.not_planned(each, code, cause) for each in self.open(several)}

    def start(self, chosen: list[Workspace], here: Checkout | None) -> None:
        for workspace in chosen:
            if not _belongs_to(workspace, here):
                self.skip([workspace], "no-checkout", f"this directory is not in a checkout of {repositories.repository_of(workspace) or 'its repository'}")

        for name, several in by_branch(self.one, chosen, here).items():
            if here and (branch := main_branch.find(here, name)):
                try:
                    self.start_branch(several, here, branch)
                except main_branch.CopyFailed as error:
                    self.skip(several, "no-branch", str(error))
            self.skip(several, "no-branch", f"this checkout does not have the branch {name or 'main'} of `origin`")

    def start_branch(self, several: list[Workspace], here: Checkout, branch: main_branch.Branch) -> None:
        report: dict[str, Any] = {}
        with contextlib.closing(main_branch.copies(here, branch)) as copies:
            for copy in copies:
                report = copy.check()
                self.start_assigned(self.open(several), copy, report, branch.commit)
                if not self.open(several):
                    return
        unreadable = report.get("error", {}).get("message")
        self.skip(several, "not-assigned", unreadable or f"the branch {branch.name} has no root module to which plangate.yaml assigns the workspace")

    def start_assigned(self, several: list[Workspace], copy: Checkout, report: dict[str, Any], commit: str) -> None:
        """`report` is that of `plangate repo check` in the copy."""
        folders = {assignment["workspace"]: each["folder"] for each in report.get("folders", []) for assignment in each["workspaces"]}
        assigned = [each for each in several if each.name in folders or each.identity in folders]
        missing = [*missing_values.unstored(self.one.account, assigned), *missing_values.undeclared(report, copy.top, assigned)]
        for workspace in assigned:
            if names := [variable for name, variable in missing if name == workspace.name]:
                result = Result.not_planned(workspace, "missing-secret", f"no value is stored for {', '.join(names)}")
                self.results[workspace.identity] = dataclasses.replace(result, missing=tuple(names))
            elif self.can_continue(run := self.begun.get(workspace.identity, ""), commit):
                self.runs[workspace.identity] = run
        if not (identities := [each.identity for each in self.open(assigned)]):
            return

        # Only the plan of an administrator can become a baseline.
        as_deployer = plan_grants.deployer_may(self.caller, [plan_grants.TO_PLAN, plan_grants.TO_ADMINISTER], identities)
        refused = set() if as_deployer else plan_grants.permit(self.caller, identities)
        self.skip([each for each in assigned if each.identity in refused], "not-permitted",
                  "the installer's permission to plan needs a second administrator, unless an administrator with `propose` runs it")

        def propose(workspace: Workspace) -> None:
            folder = copy.top / (folders.get(workspace.identity) or folders[workspace.name])
            try:
                run = self.caller.ask("propose", str(folder), "--workspace", workspace.identity, "--plan-only", "--message", MESSAGE, as_deployer=as_deployer)
            except CommandFailed as failed:
                cause = _message(failed).replace(f"{copy.top}/", "")
                self.results[workspace.identity] = Result(workspace.name, workspace.identity, Outcome.FAILED, "not-proposed", cause, commit=commit)
                return
            with self.lock:
                self.runs[workspace.identity] = run["run"]["id"]
                self.on_start(workspace, run["run"]["id"])

        workspaces.each_of(self.open(assigned), propose)

    def can_continue(self, run: str, commit: str) -> bool:
        """The cause of a failure may have been removed since."""
        found = self.caller.ask("show", run, "--no-projection", missing=True) if run else None
        return bool(found and found["run"].get("purpose", {}).get("commit") == commit and found["run"]["status"] not in UNSUCCESSFUL)

    def wait(self, workspace: Workspace) -> Result:
        run, deadline = self.runs[workspace.identity], time.monotonic() + MAX_WAIT_SECONDS
        while (shown := self.caller.ask("show", run))["run"]["status"] not in ENDED:
            if time.monotonic() > deadline:
                raise DeployError(f"the plan {run} of `{workspace.name}` has not ended after two hours. `plangate show {run}` says what it waits for. Run "
                                  "the installer again to continue")
            time.sleep(self.one.account.pause)

        result = Result.of_run(workspace, shown)
        if result.code in WITHOUT_STATE or (result.code == "outputs-unavailable" and any(self.sources_without_outputs(workspace))):
            return dataclasses.replace(result, outcome=Outcome.NOT_PLANNED)
        return result

    def sources_without_outputs(self, workspace: Workspace) -> Iterator[str]:
        """Where there is none, the configuration names an output that does not exist."""
        for read in workspace.spec.get("reads", []):
            found = self.caller.ask("workspace", "get", read["workspace"], missing=True)
            if found and not last_recorded(found["document"]):
                yield read["workspace"]


def last_recorded(document: dict[str, Any]) -> str:
    """The run of a workspace's last apply, or else that of its baseline. Empty if it has neither."""
    return str(((document.get("known") or {}).get("current") or document.get("baseline") or {}).get("run", ""))


def _message(failed: CommandFailed) -> str:
    return str(failed.answer.get("error", {}).get("message") or failed)
