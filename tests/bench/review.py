"""Compares the CPU time of `plangate-review` and Checkov on plans of the real AWS provider.

    python -m tests.bench.review PLANGATE_REVIEW CHECKOV
"""

import json
import os
import pathlib
import resource
import subprocess
import sys
import tempfile

from tests.corpus import scanned
from tests.corpus.cases import changes

MIN_RATIO = 100


def cpu_seconds(command: list[str], rounds: int) -> float:
    """Returns the least user and system time, because noise only adds to it."""
    times = []
    for _ in range(rounds):
        before = resource.getrusage(resource.RUSAGE_CHILDREN)
        subprocess.run(command, check=True, stdout=subprocess.DEVNULL)
        after = resource.getrusage(resource.RUSAGE_CHILDREN)
        times.append(after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime)
    return min(times)


def main(review: str, checkov: str) -> int:
    plans = sorted(scanned.creation_plans().values(), key=lambda plan: len(changes(plan)))

    ratios = []
    with tempfile.TemporaryDirectory() as directory:
        # Without cached bytecode, Checkov would compile itself in every round.
        os.environ.update(PYTHONDONTWRITEBYTECODE="", PYTHONPYCACHEPREFIX=directory)
        file = pathlib.Path(directory, "plan.json")
        for name, plan in [("smallest", plans[0]), ("median", plans[len(plans) // 2]), ("largest", plans[-1])]:
            file.write_text(json.dumps(plan))
            ours = cpu_seconds([review, str(file)], 3)
            theirs = cpu_seconds([checkov, "--file", str(file), "--framework", "terraform_plan", "--skip-download", "--soft-fail"], 3)
            ratios.append(theirs / ours)
            print(f"{name:9}{len(changes(plan)):4} resources: plangate-review {ours * 1000:.0f} ms, Checkov {theirs:.1f} s, 1/{ratios[-1]:.0f}")
    return 0 if min(ratios) >= MIN_RATIO else 1


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
