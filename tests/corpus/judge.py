"""Asks the command line about recorded plans."""

import concurrent.futures
import dataclasses
import json
import os
import pathlib
import subprocess
import sys
import tempfile
from collections.abc import Callable
from typing import Any

from local.deploy import binary
from tests.corpus.cases import FOLDER, Case, Plan, write_files

POLICY = FOLDER.parents[1] / "examples/policy.json"
# Arguments of `reviewer try`.
Rules = tuple[str, ...]
DEFAULT_RULES: Rules = ()
ALL_SETS: Rules = ("--set", "basic", "--set", "everyday", "--set", "module-defaults", "--set", "releases")
ACCESS = {"access-widened", "access-not-understood"}
DRIFT = {"drift-present"}
HARM = {"safeguard-removed", "service-stopped", "monitoring-reduced", "access-lost", "service-disrupted"}
OBJECTS = {"same-object", "apply-may-fail"}


@dataclasses.dataclass
class Judgement:
    plan: Plan
    # Each has `text` if `guard` has a sentence for it.
    findings: list[dict[str, Any]]
    # The choices of rules with which the plan is eligible and approved.
    passes_with: set[Rules]
    # Whether `plangate review` calls it routine with all sets, if it was asked.
    is_routine: bool | None = None


def write_case(folder: pathlib.Path, case: Case, plan: Plan) -> pathlib.Path:
    """Writes the plan into its configuration, as `tofu show -json > plan.json` does. The commands read both."""
    workspace = folder / case.workspace
    write_files(workspace, case.files | {"plan.json": json.dumps(plan)})
    return workspace / "plan.json"


def plangate(*arguments: str, exit_codes: tuple[int, ...] = (0, 3)) -> dict[str, Any]:
    done = subprocess.run([binary("plangate", "dev"), *arguments, "--policy", POLICY, "--json"], capture_output=True, text=True)
    if done.returncode not in exit_codes:
        sys.exit(done.stderr)
    return json.loads(done.stdout)


def place(finding: dict[str, Any]) -> tuple[str | None, ...]:
    return tuple(finding.get(field) for field in ("reason", "address", "path"))


def judge(case: Case, plan: Plan, choices: list[Rules], reviews: bool) -> Judgement:
    with tempfile.TemporaryDirectory() as work:
        file = str(write_case(pathlib.Path(work), case, plan))
        guarded = plangate("guard", file)
        passes_with = {rules for rules in choices if guarded["eligible"] and plangate("reviewer", "try", file, *rules)["decision"] == "approve"}
        is_routine = plangate("review", file, *ALL_SETS, exit_codes=(0, 1, 3))["verdict"] == "routine" if reviews else None
    described = {place(finding): finding for finding in guarded.get("described", [])}
    return Judgement(plan, [described.get(place(finding), finding) for finding in guarded["findings"]], passes_with, is_routine)


def judge_all(plans: dict[Case, Plan], choices: Callable[[Case], list[Rules]], reviews: bool = False) -> dict[Case, Judgement]:
    with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
        started = {case: pool.submit(judge, case, plan, choices(case), reviews) for case, plan in plans.items()}
        return {case: judgement.result() for case, judgement in started.items()}
