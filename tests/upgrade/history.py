"""The published releases, from the history of the repository.

    python -m tests.upgrade.history NAME    writes releases/NAME
"""

import contextlib
import fcntl
import json
import os
import pathlib
import shutil
import subprocess
import sys
from collections.abc import Iterator

from local.programs import stripped
from local.stack import ROOT

COMMITS = {
    "0.1": "5492dec51109887b2292024bd91536e4bd16db38",
    "0.2": "8ed77ee86ab69e94fa28e2a1a1a06380f8e621bd",
    "0.3": "f292ce6f2f9370ed135fe08eafc39d12debbc67b",
    "0.4": "fea3d51f9d5da0239a247e39b320390aeb6c6657",
    "0.5": "b9374a0a06613cfaf46a840e99686e322324e12b",
    "0.6": "6db561194232811594d1f5611b1175bd5870a583",
    "0.7": "a1e0647925b4f973f5ed40f6ba3a4bf39e8634ae",
}
# The releases that `make test-upgrade` upgrades from: all, or the one that its RELEASE names.
SELECTED = [os.environ["UPGRADE_FROM"]] if os.environ.get("UPGRADE_FROM") else list(COMMITS)
# What cargo builds. Since release 0.2, one program has all functions.
ALL_PROGRAMS = ["--bins"]
LAPTOP_PROGRAMS = ["--bin", "plangate", "--bin", "plangate-runner", "--bin", "plangate-functions", "--example", "reader"]
TARGET = pathlib.Path(os.environ.get("CARGO_TARGET_DIR", ROOT / "target"))


@contextlib.contextmanager
def _alone(work: str) -> Iterator[None]:
    """Lets one process at a time do this work: tests can run beside each other."""
    (TARGET / "releases").mkdir(parents=True, exist_ok=True)
    with open(TARGET / "releases" / f"{work}.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        yield


@_alone("checkout")
def checkout(name: str) -> pathlib.Path:
    """The folder with the source of a release."""
    folder = TARGET / "releases" / name
    if not folder.exists():
        archive = subprocess.run(["git", "archive", COMMITS[name]], cwd=ROOT, capture_output=True)
        if archive.returncode:
            raise RuntimeError(f"this clone lacks the commit of release {name}: run `git fetch --unshallow`")
        fresh = folder.with_name(f"{name}.new")
        fresh.mkdir(parents=True, exist_ok=True)
        subprocess.run(["tar", "-xm"], input=archive.stdout, cwd=fresh, check=True)
        fresh.rename(folder)
    return folder


@_alone("build")
def programs(name: str) -> pathlib.Path:
    """The folder with the programs of a release. They are built once."""
    source = checkout(name)
    folder, fresh = source / "programs", source / "programs.new"
    if not folder.exists():
        # The releases share compiled dependencies. Cargo takes their own crates for the same ones too, unless their files are newer.
        for path in source.rglob("*.rs"):
            path.touch()
        environment = {**os.environ, "CARGO_TARGET_DIR": str(TARGET / "releases/target"), "CARGO_INCREMENTAL": "0", "CARGO_PROFILE_DEV_DEBUG": "0"}
        targets = ALL_PROGRAMS if name == "0.1" else LAPTOP_PROGRAMS
        command = ["cargo", "build", "--locked", "--workspace", "--message-format", "json-render-diagnostics", *targets]
        built = subprocess.run(command, cwd=source, env=environment, stdout=subprocess.PIPE, check=True)
        fresh.mkdir(exist_ok=True)
        for line in built.stdout.splitlines():
            if program := json.loads(line).get("executable"):
                shutil.copy2(stripped(pathlib.Path(program)), fresh)
        fresh.rename(folder)
    return folder


def published(name: str) -> dict[str, str]:
    """The files of releases/NAME."""
    docs = checkout(name) / "docs"
    files = {f"{path.parent.name}/{path.name}": path.read_text() for path in (docs / "schemas").rglob("*.json")}
    api = json.loads((docs / "openapi.json").read_text())
    paths = {
        path: {method: {"responses": {status: answer for status, answer in operation["responses"].items() if status.startswith("2")}}
               for method, operation in item.items() if "responses" in operation}
        for path, item in api["paths"].items() if path.startswith("/v1/")}

    def lines(entries: dict[str, object]) -> str:
        return "{\n" + ",\n".join(f"  {json.dumps(key)}: {json.dumps(value)}" for key, value in entries.items()) + "\n}"

    # Fitting treats the structures of the API and those of records differently, so a copy leads back to its file.
    schemas = {name: {"$ref": schema["x-source"]} if "x-source" in schema else schema for name, schema in api["components"]["schemas"].items()}
    return {**files, "openapi.json": f'{{"paths": {lines(paths)}, "components": {{"schemas": {lines(schemas)}}}}}\n'}


if __name__ == "__main__":
    for file, text in published(sys.argv[1]).items():
        path = ROOT / "releases" / sys.argv[1] / file
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
