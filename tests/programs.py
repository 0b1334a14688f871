"""The programs of `python3 -m local.tools judges`, and a stand-in for `plangate-review`."""

import os
import shlex

import pytest

from local.deploy import binary
from local.tools import JUDGES


def judge(name: str) -> str:
    """The path of a program. Without it, the test is skipped."""
    if not (JUDGES / ".pins").exists():
        pytest.skip(f"{name} is not installed: use `make test-real`")
    return str(JUDGES / "bin" / name)


def with_judges(path: str) -> str:
    """A value for PATH with which the programs find each other."""
    return os.pathsep.join([str(JUDGES / "prefix/bin"), path, str(JUDGES / "bin")])


def review_binary() -> bytes:
    """A script for `plangate-review`, which `make build` leaves out. It starts the one that PLANGATE_REVIEW names, or else the CLI."""
    if installed := os.environ.get("PLANGATE_REVIEW"):
        return f'#!/bin/sh\nexec {shlex.quote(installed)} "$@"\n'.encode()
    return f'#!/bin/sh\n[ "$*" = "ci review" ] || set -- review "$@"\nexec {shlex.quote(str(binary("plangate", "dev")))} "$@"\n'.encode()
