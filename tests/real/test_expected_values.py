"""An apply with the real AWS provider on the emulator judges the values that `review` predicts for what is unknown in a plan.

PLANGATE_KEEP names a directory that gets each configuration as it was planned, with plan.json and state.json.
"""

import json
import os
import pathlib
import re
import shutil
import subprocess
from collections.abc import Iterator
from typing import Any

import pytest

from local.deploy import find_engine
from local.stack import REGION
from tests.corpus.emulator import account

PLANGATE = pathlib.Path(__file__).parents[2] / "target/debug/plangate"
CASES = pathlib.Path(__file__).with_name("expected")
# For each configuration, the least numbers of unknown documents and of predicted ones.
LEAST = {"ordinary": (100, 90), "hostile": (15, 0), "rewritten": (1, 0)}
SECRET = "planted-passphrase"
HOLE = re.compile("⟨[^⟩]*⟩")
OMITTED = re.compile(r"\((not shown \d+|sensitive value)\)")
EMPTY = (None, "", [], {})
CONTAINER_DEFAULTS = (("essential", True), ("protocol", "tcp"), ("cpu", 0), ("hostPort", 0))

Json = dict[str, Any]


def as_policy(value: Any) -> Any:
    """Lists and objects become sets, and a list of one becomes its element."""
    if isinstance(value, dict):
        return frozenset((key, as_policy(part)) for key, part in value.items() if (key, part) != ("Sid", ""))
    if isinstance(value, list):
        parts = frozenset(map(as_policy, value))
        return next(iter(parts)) if len(parts) == 1 else parts
    return value if isinstance(value, str) else json.dumps(value)


def as_containers(value: Any, key: str = "containers") -> Any:
    """Without defaults, and without the order of the lists that the provider sorts."""
    if isinstance(value, dict):
        return frozenset((name, as_containers(part, name)) for name, part in value.items() if part not in EMPTY and (name, part) not in CONTAINER_DEFAULTS)
    if isinstance(value, list):
        return (frozenset if key in ("containers", "environment", "secrets") else tuple)(as_containers(part, "") for part in value)
    return value


def parsed(path: str, value: Any) -> Any:
    if isinstance(value, str) and value.lstrip().startswith(("{", "[")):
        value = json.loads(value)
    return as_containers(value) if path == "container_definitions" else as_policy(value)


def fillings(expected: Any, actual: Any, holes: Json) -> Iterator[Json]:
    """Each way to fill further holes so that the values are equal."""
    if type(expected) is not type(actual):
        return
    if isinstance(expected, str) and OMITTED.fullmatch(expected):
        yield holes
    elif isinstance(expected, str) and (hole := HOLE.search(expected)):
        if actual.startswith(expected[:hole.start()]):
            rest = actual[hole.start():]
            for end in range(1, re.match("[^*?\"']*", rest).end() + 1):
                if holes.get(hole[0], rest[:end]) == rest[:end]:
                    yield from fillings(expected[hole.end():], rest[end:], holes | {hole[0]: rest[:end]})
    elif isinstance(expected, tuple | frozenset) and len(expected) == len(actual) > 0:
        kind, (first, *others), parts = type(expected), expected, list(actual)
        for index in range(1 if kind is tuple else len(parts)):
            for filled in fillings(first, parts[index], holes):
                yield from fillings(kind(others), kind(parts[:index] + parts[index + 1:]), filled)
    elif expected == actual:
        yield holes


def resources(module: Json) -> Iterator[Json]:
    yield from module.get("resources", [])
    for child in module.get("child_modules", []):
        yield from resources(child)


def mistakes(folder: pathlib.Path, expected: list[Json]) -> list[str]:
    """The predictions that the state contradicts. A hole has the same text in all of them."""
    # The emulator gives queues its own address.
    text = re.sub(r"http://(localhost|127\.0\.0\.1):\d+(?=/\d{12}/)", f"https://sqs.{REGION}.amazonaws.com", (folder / "state.json").read_text())
    state = {one["address"]: one["values"] for one in resources(json.loads(text)["values"]["root_module"])}
    wrong, ways = [], [{}]
    for one in expected:
        actual = state[one["address"]]
        for step in re.findall(r"\w+", one["path"]):
            actual = actual[int(step) if step.isdigit() else step]
        pair = parsed(one["path"], one["value"]), parsed(one["path"], actual)
        if further := [filled for holes in ways for filled in fillings(*pair, holes)]:
            ways = further
        else:
            earlier = {hole: ways[0][hole] for hole in HOLE.findall(str(one["value"])) if hole in ways[0]}
            wrong.append(f"{one['address']} {one['path']}\n  predicted {one['value']}\n  applied   {actual}\n  holes     {earlier}")
    return wrong


def unknown_documents(folder: pathlib.Path) -> set[tuple[str, str]]:
    """The address and path of each document that the configuration sets and the plan does not have."""
    plan, found = json.loads((folder / "plan.json").read_text()), set()
    for row in plan["resource_changes"]:
        module, unknown = plan["configuration"]["root_module"], row["change"]["after_unknown"]
        for name in re.findall(r"module\.(\w+)", row.get("module_address", "")):
            module = module["module_calls"][name]["module"]
        written = next(one for one in module["resources"] if (one["mode"], one["type"], one["name"]) == (row["mode"], row["type"], row["name"]))
        for name in written.get("expressions", {}):
            if name in ("policy", "assume_role_policy", "container_definitions") and unknown.get(name):
                found.add((row["address"], name))
            elif name == "inline_policy":
                found |= {(row["address"], f"{name}[{index}].policy") for index, block in enumerate(unknown[name]) if block.get("policy")}
    return found


def review(binary: pathlib.Path, folder: pathlib.Path, *options: str) -> str:
    done = subprocess.run([binary, "review", folder / "plan.json", "--configuration", folder, *options], capture_output=True, text=True, check=True)
    assert SECRET not in (done.stdout + done.stderr).lower()
    return done.stdout


def predictions(binary: pathlib.Path, folder: pathlib.Path) -> list[Json]:
    for options in ([], ["--markdown"], ["--sarif"], ["--html", "-"]):
        review(binary, folder, *options)
    return json.loads(review(binary, folder, "--json"))["plans"][0].get("expected", [])


def plan_and_apply(case: str, work: pathlib.Path, kept: pathlib.Path, mirror: pathlib.Path) -> None:
    """`kept` gets the files before the apply can change them. The provider is not shared, because two of its configurations differ."""
    folder, engine = shutil.copytree(CASES / case, work / "root"), find_engine().path
    with account(work) as environment:

        def run(*arguments: str) -> str:
            return subprocess.run([engine, *arguments], cwd=folder, env=environment, stdout=subprocess.PIPE, text=True, check=True).stdout

        run("init", f"-plugin-dir={mirror}")
        run("plan", "-no-color", "-out=plan")
        shutil.copytree(folder, kept, ignore=shutil.ignore_patterns("providers", "plan"), dirs_exist_ok=True)
        (kept / "plan.json").write_text(run("show", "-json", "plan"))
        # The provider mostly waits.
        run("apply", "-no-color", "-parallelism=60", "plan")
        (kept / "state.json").write_text(run("show", "-json"))


@pytest.mark.parametrize("case", LEAST)
def test_each_predicted_value_is_the_applied_one(case: str, mirror: pathlib.Path, tmp_path: pathlib.Path) -> None:
    folder = pathlib.Path(os.environ.get("PLANGATE_KEEP") or tmp_path) / case
    plan_and_apply(case, tmp_path, folder, mirror)
    unknown, expected = unknown_documents(folder), predictions(PLANGATE, folder)
    predicted = unknown & {(one["address"], one["path"]) for one in expected}
    assert not (wrong := mistakes(folder, expected)), "\n".join(wrong)
    assert len(unknown) >= LEAST[case][0]
    assert len(predicted) >= LEAST[case][1], sorted(unknown - predicted)
