"""A file of recorded plans, with a digest of the configuration of each."""

import json
import lzma
import pathlib
import sys

from tests.corpus.cases import Case, Plan


def write(file: pathlib.Path, plans: dict[Case, Plan]) -> None:
    stored = {case.name: {"source": case.source, "plan": plan} for case, plan in plans.items()}
    file.write_bytes(lzma.compress(json.dumps(stored).encode()))


def read(file: pathlib.Path, cases: list[Case]) -> dict[Case, Plan]:
    stored = json.loads(lzma.decompress(file.read_bytes()))
    if {name: each["source"] for name, each in stored.items()} != {case.name: case.source for case in cases}:
        sys.exit(f"error: the cases have changed since {file.name} was recorded: run `make corpus-record`")
    return {case: stored[case.name]["plan"] for case in cases}
