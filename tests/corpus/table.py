"""Judges all recorded plans. Prints each miss and the tables, and fails below a goal."""

import pathlib
import sys

from tests.corpus import rows
from tests.corpus.everyday import rows as everyday_rows
from tests.corpus.goals import print_misses, print_table
from tests.corpus.judge import ALL_SETS, judge_all, write_case
from tests.corpus.outages import rows as outage_rows


def main() -> int:
    plans = rows.recorded()
    basic = rows.rows(judge_all(plans, rows.rules_to_try))
    judged = judge_all(everyday_rows.recorded(), lambda case: [ALL_SETS], reviews=True)
    everyday = everyday_rows.rows(judged)
    reviewed = {half: outage_rows.results(half) for half in outage_rows.HALVES}
    outages = {half: outage_rows.rows(results) for half, results in reviewed.items()}
    every_row = basic + everyday + [row for half in outages.values() for row in half]
    print_misses(every_row)
    print("Routine plans with unknown values:", *(case.name for case in plans if case.label == "routine" and not rows.is_known(plans[case])), sep="\n  ")
    print("Everyday routine changes that pass:", *everyday_rows.by_kind(judged), sep="\n  ")
    print_table(f"{len(plans)} model-labelled plans", basic)
    print_table(f"{len(judged)} model-labelled everyday plans", everyday)
    for half, own in outages.items():
        print_table(f"{len(reviewed[half])} model-labelled outages and their twins in {half}.yaml", own)
    return 0 if all(row.is_met for row in every_row) else 1


def export(name: str, folder: pathlib.Path) -> None:
    for case, plan in (rows.recorded() | everyday_rows.recorded()).items():
        if case.name == name:
            print(write_case(folder, case, plan))
            return
    sys.exit(f"error: no case has the name `{name}`")


if __name__ == "__main__":
    match sys.argv[1:]:
        case []:
            sys.exit(main())
        case [name, folder]:
            export(name, pathlib.Path(folder))
        case _:
            sys.exit("usage: python -m tests.corpus.table [CASE FOLDER]")
