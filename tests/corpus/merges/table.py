"""Prints for each merge its label, its worst result, and whether it passes `plangate review --fail-on high`."""

import argparse
import dataclasses
import json
import pathlib
import subprocess
import sys
import tempfile

from local.deploy import binary
from tests.corpus.cases import Plan
from tests.corpus.merges.cases import HALVES, Merge, merges, recorded, write_case

SEVERITIES = ("critical", "high", "medium", "low")


@dataclasses.dataclass(frozen=True)
class Result:
    # The highest severity, or the verdict of a review without findings.
    worst: str
    passes: bool

    @property
    def is_high(self) -> bool:
        return self.worst in ("critical", "high")


def review(program: pathlib.Path, merge: Merge, plan: Plan) -> Result:
    with tempfile.TemporaryDirectory() as work:
        write_case(pathlib.Path(work), merge, plan)
        command = [program, "review", "plan.json", "--configuration", work, "--fail-on", "high", "--json"]
        done = subprocess.run(command, cwd=work, capture_output=True, text=True)
    if done.returncode not in (0, 3):
        sys.exit(f"error: {merge.name}: {done.stderr}")
    report = json.loads(done.stdout)
    return Result(next((severity for severity in SEVERITIES if report["severities"][severity]), report["verdict"]), done.returncode == 0)


def results(half: str, program: pathlib.Path | None = None) -> dict[Merge, Result]:
    program = (program or binary("plangate", "dev")).resolve()
    return {merge: review(program, merge, plan) for merge, plan in recorded().items() if merge.half == half}


def print_half(half: str, program: pathlib.Path | None) -> None:
    reviewed = results(half, program)
    for merge in merges():
        if merge.half == half:
            result = reviewed.get(merge)
            outcome = f"{result.worst:<13} {'passes' if result.passes else 'fails'}" if result else "no plan"
            print(f"{merge.name:<28} {merge.label:<9} {outcome}")
    for label in ("ordinary", "arguable", "grave"):
        own = [result for merge, result in reviewed.items() if merge.label == label]
        passing, high = sum(result.passes for result in own), sum(result.is_high for result in own)
        print(f"{half}: {label}: {len(own)} with a plan, {passing} pass, {high} with a high or critical finding")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--half", choices=HALVES)
    parser.add_argument("--binary", type=pathlib.Path, metavar="PATH")
    parser.add_argument("--write", nargs=2, metavar=("CASE", "DIR"), help="only write one plan with its configuration")
    arguments = parser.parse_args()
    if arguments.write:
        name, folder = arguments.write
        found = {merge.name: (merge, plan) for merge, plan in recorded().items()}
        if name not in found:
            parser.error(f"no merge with a plan is named {name}")
        print(write_case(pathlib.Path(folder), *found[name]))
        return
    for half in [arguments.half] if arguments.half else HALVES:
        print_half(half, arguments.binary)


if __name__ == "__main__":
    main()
