"""The previous release, from the history of the repository."""

import json
import os
import pathlib
import shutil
import subprocess

from local.programs import stripped
from local.stack import ROOT

PREVIOUS, COMMIT = "0.8", "9dbf319e44ec925aaca69a67df5ceecbee29e018"
PROGRAMS = ["--bin", "plangate", "--bin", "plangate-runner", "--bin", "plangate-functions", "--example", "reader"]
RELEASES = pathlib.Path(os.environ.get("CARGO_TARGET_DIR", ROOT / "target")) / "releases"


def checkout() -> pathlib.Path:
    """The directory with its source."""
    folder = RELEASES / PREVIOUS
    if not folder.exists():
        archive = subprocess.run(["git", "archive", COMMIT], cwd=ROOT, capture_output=True)
        if archive.returncode:
            raise RuntimeError(f"this clone lacks the commit of release {PREVIOUS}: run `git fetch --unshallow`")
        fresh = folder.with_name(f"{PREVIOUS}.new")
        fresh.mkdir(parents=True, exist_ok=True)
        subprocess.run(["tar", "-xm"], input=archive.stdout, cwd=fresh, check=True)
        fresh.rename(folder)
    return folder


def programs() -> pathlib.Path:
    """The directory with its binaries. They are built once."""
    source = checkout()
    folder, fresh = source / "programs", source / "programs.new"
    if not folder.exists():
        environment = {**os.environ, "CARGO_TARGET_DIR": str(RELEASES / "target"), "CARGO_INCREMENTAL": "0", "CARGO_PROFILE_DEV_DEBUG": "0"}
        command = ["cargo", "build", "--locked", "--workspace", "--message-format", "json-render-diagnostics", *PROGRAMS]
        built = subprocess.run(command, cwd=source, env=environment, stdout=subprocess.PIPE, check=True)
        fresh.mkdir(exist_ok=True)
        for line in built.stdout.splitlines():
            if program := json.loads(line).get("executable"):
                shutil.copy2(stripped(pathlib.Path(program)), fresh)
        fresh.rename(folder)
    return folder
