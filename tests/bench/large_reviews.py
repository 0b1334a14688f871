"""Compares the review of a large plan with `jq`, and with that of a tenth of its changes.

    python -m tests.bench.large_reviews PLANGATE_REVIEW
"""

import concurrent.futures
import os
import pathlib
import sys
import tempfile
from typing import NamedTuple

from . import grown_plans, large_plans

# On a shared host, fewer rounds often have none in which the machine is quiet.
CHANGES, ROUNDS = 6000, 15
MAX_MEMORY_BY_SIZE, MAX_GROWTH = 4.0, 12.0
MAX_AGAINST_JQ = {"fleet": 1.0, "retentions": 1.3, "ports": 2.4, "modules": 3.2}


class Usage(NamedTuple):
    cpu_seconds: float
    peak_bytes: int


def run(command: list[str]) -> Usage:
    process = os.posix_spawnp(command[0], command, os.environ, file_actions=[(os.POSIX_SPAWN_OPEN, 1, os.devnull, os.O_WRONLY, 0)])
    _, status, used = os.wait4(process, 0)
    if status:
        raise SystemExit(f"`{' '.join(command)}` has failed")
    return Usage(used.ru_utime + used.ru_stime, used.ru_maxrss * (1 if sys.platform == "darwin" else 1024))


def fastest(*commands: list[str]) -> list[Usage]:
    """The commands take turns, so that a busy moment of the machine slows them all."""
    rounds = [[run(command) for command in commands] for _ in range(ROUNDS)]
    return [min(usages) for usages in zip(*rounds, strict=True)]


def write(directory: str, kind: str, changes: int) -> str:
    file = pathlib.Path(directory, f"{kind}-{changes}.json")
    file.write_text(grown_plans.document(changes) if kind == "modules" else large_plans.document(kind, changes))
    return str(file)


def main(review: str) -> int:
    figures = []
    # Another process makes the plans, because a program's peak memory includes that of its parent.
    with tempfile.TemporaryDirectory() as directory, concurrent.futures.ProcessPoolExecutor(1) as maker:
        for kind in MAX_AGAINST_JQ:
            tenth, whole = (maker.submit(write, directory, kind, changes).result() for changes in (CHANGES // 10, CHANGES))
            small, large, jq = fastest([review, tenth], [review, whole], ["jq", ".resource_changes | length", whole])
            size = pathlib.Path(whole).stat().st_size
            print(f"{kind}, {size / 1e6:.0f} MB: {large.cpu_seconds:.2f} s and {large.peak_bytes / 1e6:.0f} MB, jq {jq.cpu_seconds:.2f} s")
            figures.append((f"{kind}: time for ten times the changes", large.cpu_seconds / small.cpu_seconds, MAX_GROWTH))
            figures.append((f"{kind}: time against jq", large.cpu_seconds / jq.cpu_seconds, MAX_AGAINST_JQ[kind]))
            if kind == "fleet":
                figures.append((f"{kind}: memory against the plan's size", large.peak_bytes / size, MAX_MEMORY_BY_SIZE))

    for name, figure, bound in figures:
        print(f"{name:45}{figure:6.2f}, at most {bound}")
    return 0 if all(figure <= bound for _, figure, bound in figures) else 1


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
