"""Starts `plangate ci propose`, whose help describes the job and its variables."""

import os
import re
import shutil
import subprocess
import sys


def launch(job: str, name: str) -> None:
    """Becomes the job of the binary with this name."""
    if not (binary := shutil.which(name)):
        sys.exit(f"plangate: {name} was not found. Install it in an earlier step, or set `cli` (PLANGATE_CLI) to its path, or `release` (PLANGATE_RELEASE)")
    # An older plangate-review would take the arguments for plans.
    if old := re.match(rb"plangate\S* (0\.[0-8]\.\d+)", subprocess.run([binary, "--version"], stdin=subprocess.DEVNULL, capture_output=True).stdout):
        sys.exit(f"plangate: this job needs plangate 0.9 or later, but {binary} is {old[1].decode()}. Update it, or `release` (PLANGATE_RELEASE)")
    os.execv(binary, [binary, "ci", job])


if __name__ == "__main__":
    launch("propose", os.environ.get("PLANGATE_CLI") or "plangate")
