"""The recorded changes and their twins, as `plangate review` and a run judge them."""

import functools
import json
import lzma
import pathlib
import subprocess
import tempfile
from typing import Any

import yaml

from local.deploy import binary
from tests.corpus.cases import write_files
from tests.corpus.edits import edited
from tests.corpus.judge import POLICY
from tests.lookups.account import answered

Json = dict[str, Any]
FOLDER = pathlib.Path(__file__).resolve().parent
HALVES = ("tuning", "held_out", "account_tuning", "account_held_out")


@functools.cache
def recorded(half: str) -> dict[str, Json]:
    plans = json.loads(lzma.decompress((FOLDER / f"{half}.json.xz").read_bytes()))
    return {case["name"]: case | {"plans": plans[case["name"]]} for case in yaml.safe_load((FOLDER / f"{half}.yaml").read_text())["cases"]}


def judged(command: str, case: Json, change: str) -> Json:
    """`command` is `review`, or `guard` for the checks of a run. `change` is `edits` or `twin`."""
    plan = case["plans"][change]
    if command == "guard" and "account" in case:
        plan = answered(plan, case["account"])
    policy = ["--policy", str(POLICY)] if command == "guard" else []
    with tempfile.TemporaryDirectory() as work:
        write_files(pathlib.Path(work), {"main.tf": functools.reduce(edited, case[change], case["before"])})
        write_files(pathlib.Path(work), {"plan.json": json.dumps(plan)})
        done = subprocess.run([binary("plangate", "dev"), command, "plan.json", "--json", *policy], cwd=work, capture_output=True, text=True)
    assert done.stdout, done.stderr
    return json.loads(done.stdout)
