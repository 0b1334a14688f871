"""The installer's last step: one plan of each workspace that it has connected or switched, and the baseline from those plans.

A workspace stays due in the journal until its plan has passed and no baseline is missing, or until it has applied.
"""

import json
import subprocess
from typing import Any

from .. import beside, calls
from ..account import say
from ..onboard import Administrator
from ..prove.results import NOT_HELD, NOT_TRIED
from . import main_plans, plan_grants, repositories, workspaces
from .checkout import Checkout
from .first_plan_report import Baseline, FirstPlans, lines
from .installation import Installation
from .plan_results import Outcome, Result
from .progress import some_of, step
from .workspaces import Workspace

# By workspace name. An entry can have `recorded`, the workspace's last apply or baseline when it became due, `run`, a plan whose result nobody has seen,
# and `change`, the baseline that waits for a second administrator.
DUE = "first-plans"


def mark_due(one: Installation) -> None:
    """Comes before the workspaces are written, so that an interruption forgets none."""
    before = one.journal.entries.get(DUE, {})
    due: dict[str, Any] = {}
    for workspace in one.workspaces:
        if workspace.name not in one.settings.workspaces:
            continue
        if _is_changing(one, workspace):
            due[workspace.name] = {}
        elif (entry := before.get(workspace.name, before.get(workspace.told.get("renamed_from")))) is not None:
            due[workspace.name] = entry
    one.journal.write({DUE: due or None})


def _is_changing(one: Installation, workspace: Workspace) -> bool:
    """Whether it is about to get another repository, or another state in the team's own bucket."""
    if workspaces.is_unknown(one.journal, workspace):
        return bool(repositories.repository_of(workspace) or beside.shared_state(workspace.told))
    fields = workspaces.new_fields(one.settings, one.journal, workspace)
    repository = (fields.get("pull_requests") or {}).get("repository")
    return bool(beside.shared_state(fields) or repository not in (None, (workspace.spec.get("pull_requests") or {}).get("repository")))


def run(one: Installation, asks: bool, here: Checkout | None = None) -> FirstPlans:
    """Makes the plans that are due. With `asks`, an administrator can confirm them at the terminal. `here` is as for `main_plans.plan`."""
    calls.begin("first-plans")
    report, due = FirstPlans(one), _Due(one)
    chosen = due.select(report)
    while chosen:
        step(f"planning the main branch, with the roles of {some_of([each.name for each in chosen])}")
        results = main_plans.plan(one, chosen, here, due.begun(), lambda workspace, run: due.update(workspace.name, run=run))
        say("\n".join(lines(results)))
        report.results |= {each.workspace: each for each in results}

        caller = one.administrator()
        due.settle(caller, results, report)
        offered = [each for each in results if report.baselines.get(each.workspace) == Baseline.UNCONFIRMED]
        if not (asks and offered and _confirm(caller, offered, due, report)):
            break
        # Readers get the outputs of the confirmed states.
        chosen = [each for each in chosen if report.results[each.name].code == "outputs-unavailable"]

    plan_grants.withdraw(one.administrator(), {each.identity for each in one.workspaces if each.name in due.entries})
    if report.failed:
        calls.steps[-1].shortfall = (NOT_HELD, "The plan of a workspace has failed.")
    elif not (report.results and all(each.passed for each in report.results.values())):
        calls.steps[-1].shortfall = (NOT_TRIED, "No plan was due, or something else comes first.")
    return report


class _Due:
    """The journal's entries."""

    def __init__(self, one: Installation) -> None:
        self.one = one

    @property
    def entries(self) -> dict[str, dict[str, Any]]:
        return dict(self.one.journal.entries.get(DUE, {}))

    def write(self, entries: dict[str, dict[str, Any]]) -> None:
        self.one.journal.write({DUE: entries or None})

    def update(self, name: str, **fields: str) -> None:
        self.write(self.entries | {name: self.entries[name] | fields})

    def end(self, names: list[str]) -> None:
        self.write({name: entry for name, entry in self.entries.items() if name not in names})

    def begun(self) -> dict[str, str]:
        return {each.identity: run for each in self.one.workspaces if (run := self.entries.get(each.name, {}).get("run"))}

    def select(self, report: FirstPlans) -> list[Workspace]:
        """The workspaces to plan now. Ends the entries that need no plan any more."""
        one, entries, chosen = self.one, self.entries, []
        # A change that waits for a second administrator has not switched its workspace yet.
        listed = [each for each in one.workspaces if each.name in entries and each.document and not _is_changing(one, each)]
        caller = one.administrator()
        documents = _documents(caller, listed)
        for workspace in listed:
            document, entry = documents[workspace.name], entries[workspace.name]
            recorded = main_plans.last_recorded(document)
            # `plangate repo adopt --verify` plans a state that is copied into plangate.
            is_migrating = document.get("migration") in ("awaiting-state", "adopted") and not beside.shared_state(workspace.spec)
            if is_migrating or entry.get("recorded", recorded) != recorded:
                del entries[workspace.name]
            elif entry.get("change") and _is_waiting(caller, entry["change"]):
                report.hold(workspace.name, entry["change"])
            else:
                entries[workspace.name] = {"recorded": recorded} | ({"run": entry["run"]} if "run" in entry else {})
                chosen.append(workspace)
        self.write(entries)
        return chosen

    def settle(self, caller: Administrator, results: list[Result], report: FirstPlans) -> None:
        """Takes the results that were shown. The next command plans again, because the state or the branch can have changed by then."""
        passed = {each.workspace: each for each in results if each.passed}
        documents = _documents(caller, [each for each in self.one.workspaces if each.name in passed])
        entries = {name: {field: value for field, value in entry.items() if field != "run"} for name, entry in self.entries.items()}
        for name, result in passed.items():
            if result.is_new or (documents[name].get("baseline") or {}).get("status") != "missing":
                del entries[name]
            elif result.outcome == Outcome.CHANGES:
                report.baselines[name] = Baseline.HAS_CHANGES
            else:
                report.baselines[name] = Baseline.UNCOMMITTED if result.uncommitted else Baseline.UNCONFIRMED
        self.write(entries)


def _documents(caller: Administrator, several: list[Workspace]) -> dict[str, dict[str, Any]]:
    """A list has neither the last apply nor the baseline."""
    found: dict[str, dict[str, Any]] = {}
    workspaces.each_of(several, lambda each: found.update({each.name: caller.ask("workspace", "get", each.identity)["document"]}))
    return found


def _is_waiting(caller: Administrator, change: str) -> bool:
    found = caller.ask("config", "changes", change, missing=True)
    return bool(found and found["change"]["status"] == "waiting")


def _confirm(caller: Administrator, offered: list[Result], due: _Due, report: FirstPlans) -> bool:
    """Leaves the question to the CLI, which takes the answer only from a terminal. Returns whether a baseline was confirmed."""
    # Only a person can ask for what a second administrator has to accept.
    is_person = plan_grants.deployer_may(caller, [plan_grants.TO_ADMINISTER], [each.identity for each in offered])
    command = [caller.program, "--json", "workspace", "acknowledge", "--baseline", *(each.run or "" for each in offered)]
    done = subprocess.run(command, env=caller.own if is_person else caller.environment, stdout=subprocess.PIPE, text=True, check=False)

    names, confirmed = {each.run: each.workspace for each in offered}, []
    for answer in json.loads(done.stdout or "{}").get("baselines", []):
        name = names[answer["run"]]
        if answer["result"] == "confirmed":
            report.baselines[name] = Baseline.CONFIRMED
            confirmed.append(name)
        elif answer["result"] == "waiting":
            due.update(name, change=answer["change"])
            report.hold(name, answer["change"])
        elif answer["result"] == "refused":
            report.refuse(name, answer["message"])
    due.end(confirmed)
    return bool(confirmed)
