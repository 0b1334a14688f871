"""Checkov judges `--plan-json`: on our export of a creation plan, it must report each failure that it reports on the engine's document.

    python -m tests.corpus.scanned CHECKOV
"""

import dataclasses
import json
import pathlib
import subprocess
import sys
import tempfile

from local.deploy import binary
from tests.corpus import rows
from tests.corpus.cases import Case, Plan, changes
from tests.corpus.everyday import rows as everyday_rows
from tests.corpus.judge import write_case

# With fewer, Checkov has not read the plans.
LEAST_FAILURES = 100


@dataclasses.dataclass(frozen=True, order=True)
class Failure:
    case: str
    address: str
    check: str


def creation_plans() -> dict[Case, Plan]:
    plans = rows.recorded() | everyday_rows.recorded()
    return {case: plan for case, plan in plans.items() if actions_of(plan) - {"read"} == {"create"}}


def actions_of(plan: Plan) -> set[str]:
    return {action for change in changes(plan) for action in change["change"]["actions"]}


def export(case: Case, plan: Plan) -> str:
    with tempfile.TemporaryDirectory() as work:
        file = write_case(pathlib.Path(work), case, plan)
        return subprocess.run([binary("plangate", "dev"), "project", "--plan-json", file], check=True, capture_output=True, text=True).stdout


def failures(checkov: str, documents: dict[Case, str]) -> set[Failure]:
    cases = list(documents)
    with tempfile.TemporaryDirectory() as work:
        # Checkov connects the resources of all plans in one folder.
        for number, case in enumerate(cases):
            folder = pathlib.Path(work, str(number))
            folder.mkdir()
            (folder / "plan.json").write_text(documents[case])
        options = ["--framework", "terraform_plan", "--skip-download", "--quiet", "--compact", "--soft-fail", "--output", "json"]
        # Some of its checks crash on any plan, and log that.
        report = subprocess.run([checkov, "--directory", work, *options], check=True, capture_output=True, text=True).stdout
    found = set()
    for failed in json.loads(report)["results"]["failed_checks"]:
        case = cases[int(pathlib.Path(failed["file_path"]).parent.name)]
        found.add(Failure(case.name, failed["resource_address"], failed["check_id"]))
    return found


def main(checkov: str) -> int:
    plans = creation_plans()
    # The export has no unchanged resources.
    created = {(case.name, change["address"]) for case, plan in plans.items() for change in changes(plan)}
    of_engine = failures(checkov, {case: json.dumps(plan) for case, plan in plans.items()})
    of_engine = {failure for failure in of_engine if (failure.case, failure.address) in created}
    of_export = failures(checkov, {case: export(case, plan) for case, plan in plans.items()})
    missed = of_engine - of_export
    further = of_export - of_engine
    for word, listed in (("missed", missed), ("further", further)):
        for failure in sorted(listed):
            print(f"{word}: {failure.check} for {failure.address} in {failure.case}")
    print(f"{len(plans)} creation plans: Checkov reports {len(of_engine)} failures; on the export it misses {len(missed)}, and adds {len(further)}")
    return 1 if missed or len(of_engine) < LEAST_FAILURES else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1]))
