"""Fills `plan_reads` at the upgrade that begins to deny plans the account's data (docs/operate/upgrade.md#what-plans-can-read).

Only the main branch and the state add entries, and plans could read all of that before. The denial itself is never lifted.
"""

import contextlib
from collections.abc import Iterator

from .. import DeployError, calls, plan_reads
from ..account import say
from ..plan_reads import FIELD, GUIDE
from ..settings import read
from . import checkout, denied_plans, main_branch, main_plans, upgrade
from .denied_plans import Fix, Place
from .installation import Installation
from .plan_results import Result
from .progress import some_of, step
from .renames import SAMPLE_WORKSPACE
from .to_do import ToDo
from .workspaces import Workspace

# The ids of the workspaces whose plans have not been tried with the denial.
DUE = "plan-reads"
# A plan reaches a block only once it can read those on which that depends.
MAX_PLANS = 4


def fill(one: Installation) -> None:
    """Adds what `plangate repo init` finds on the main branch. It comes before the stacks, so that waiting runs are planned with these entries."""
    if upgrade.ENTRY not in one.journal.entries:
        return
    existing = [each.identity for each in one.workspaces if each.has_stack and each.document and each.name != SAMPLE_WORKSPACE]
    one.journal.write({DUE: existing or None})

    here = checkout.find(one.settings.repositories) or checkout.without_remote()
    for name, several in main_plans.by_branch(one, _due(one), here).items():
        if not (here and (branch := main_branch.find(here, name))):
            continue
        # The plans afterwards name what cannot be read here.
        with contextlib.suppress(DeployError), contextlib.closing(main_branch.copies(here, branch)) as copies:
            found = {root["name"]: root.get(FIELD, []) for root in next(copies).all_root_modules(read(one.path)) if not root["new"]}
            for workspace in several:
                _add(one, workspace, found.get(workspace.name, []))


def settle(one: Installation) -> None:
    """Plans the main branch with the denial, and adds what these plans are denied. Names the setting where no plan has passed."""
    chosen = due = _due(one)
    if not due:
        return
    calls.begin("plan-reads")

    results: dict[str, Result] = {}
    for remaining in reversed(range(MAX_PLANS)):
        step(f"planning the main branch without access to the account's data: {some_of([each.name for each in chosen])}")
        results |= {each.identity: each for each in main_plans.plan(one, chosen)}
        chosen = [each for each in chosen if remaining and _add(one, each, _entries(each, results[each.identity]))]
        if chosen:
            one.all_workspaces()
        # A change that waits for a second administrator has not reached the role.
        if not (chosen := [each for each in chosen if each.spec.get(FIELD) == each.told[FIELD]]):
            break

    one.to_do += _left_to_do(one, due, results)
    one.journal.write({DUE: None})


def _due(one: Installation) -> list[Workspace]:
    return [each for each in one.workspaces if each.identity in one.journal.entries.get(DUE, []) and each.document]


def _lacking(workspace: Workspace, result: Result) -> list[Fix]:
    """The denials that entries would end."""
    return [each for each in denied_plans.fixes(result, workspace) if each.place == Place.PLAN_READS]


def _entries(workspace: Workspace, result: Result) -> list[str]:
    """For the denials of its own role whose resource is known. The policy of a sealed bucket decides alone."""
    arns = [each.denial.resource or "" for each in _lacking(workspace, result) if each.role == workspace.spec["plan_role"]]
    return [plan_reads.entry(arn) for arn in arns if arn.startswith("arn:") and ":s3:::plangate-ws-" not in arn]


def _add(one: Installation, workspace: Workspace, entries: list[str]) -> bool:
    """Writes the entries that are new into the settings, and shows them. Returns whether there were any."""
    present = workspace.told.get(FIELD) or workspace.spec.get(FIELD) or []
    specs = {each.name: each.spec for each in one.workspaces}
    new = [entry for entry in dict.fromkeys(entries)
           if not plan_reads.includes(present, entry) and not any(plan_reads.opened_states(one.account.partition, [entry], specs))]
    if not new or workspace.name not in one.settings.workspaces:
        return False
    if why := plan_reads.problem([*present, *new]):
        say(f"warning: {workspace.name}: {why}")
        return False

    one.settings.workspaces[workspace.name][FIELD] = [*present, *new]
    workspace.told = workspace.told | {FIELD: [*present, *new]}
    one.save()
    say("\n  ".join([f"plans of `{workspace.name}` can still read this, which is now in its `{FIELD}` in {one.path}:", *map(checkout.printable, new)]))
    return True


def _left_to_do(one: Installation, due: list[Workspace], results: dict[str, Result]) -> Iterator[ToDo]:
    denied, untried = [], []
    for workspace in due:
        result = results[workspace.identity]
        lacking = _lacking(workspace, result)
        if lacking and (workspace.told.get(FIELD) or []) not in ([], workspace.spec.get(FIELD)):
            yield ToDo("list-plan-reads", f"Plans of `{workspace.name}` fail until its new `{FIELD}` is saved or accepted, and the installer has run again")
        elif lacking:
            denied.append((workspace, lacking))
        elif not result.passed:
            untried.append(workspace.name)

    yield from denied_plans.to_do(one, denied)
    if untried:
        yield ToDo("list-plan-reads", f"Plans are now denied the account's objects, items, messages and log events, and no plan of the main branch has passed "
                   f"with that in {some_of(untried)}. If they read any, list those in `{FIELD}`: a plan that is denied one names the entry ({GUIDE})")
    if elsewhere := [each.name for each in due if each.spec.get("estate")]:
        yield ToDo("deny-target-reads", f"Plans of {some_of(elsewhere)} can read the data of their target accounts until you update estate.yaml there, with "
                   f"the entries of `{FIELD}` ({GUIDE})")
