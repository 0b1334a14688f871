"""Compares the CPU time of `plangate-review` and Checkov on plans of the real AWS provider.

    python -m tests.bench.review PLANGATE_REVIEW CHECKOV
"""

import json
import os
import pathlib
import sys
import tempfile

from tests.bench.large_reviews import fastest
from tests.corpus import scanned
from tests.corpus.cases import changes

MIN_RATIO = 100


def main(review: str, checkov: str) -> int:
    plans = sorted(scanned.creation_plans().values(), key=lambda plan: len(changes(plan)))

    ratios = []
    with tempfile.TemporaryDirectory() as directory:
        # Without cached bytecode, Checkov would compile itself in every round.
        os.environ.update(PYTHONDONTWRITEBYTECODE="", PYTHONPYCACHEPREFIX=directory)
        file = pathlib.Path(directory, "plan.json")
        for name, plan in [("smallest", plans[0]), ("median", plans[len(plans) // 2]), ("largest", plans[-1])]:
            file.write_text(json.dumps(plan))
            scan = [checkov, "--file", str(file), "--framework", "terraform_plan", "--skip-download", "--soft-fail"]
            ours, theirs = (usage.cpu_seconds for usage in fastest([review, str(file)], scan))
            ratios.append(theirs / ours)
            print(f"{name:9}{len(changes(plan)):4} resources: plangate-review {ours * 1000:.0f} ms, Checkov {theirs:.1f} s, 1/{ratios[-1]:.0f}")
    return 0 if min(ratios) >= MIN_RATIO else 1


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
