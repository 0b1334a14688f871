"""The programs of `python3 -m local.tools judges`."""

import os

import pytest

from local.tools import JUDGES


def judge(name: str) -> str:
    """The path of a program. Without it, the test is skipped."""
    if not (JUDGES / ".pins").exists():
        pytest.skip(f"{name} is not installed: use `make test-real`")
    return str(JUDGES / "bin" / name)


def with_judges(path: str) -> str:
    """A value for PATH with which the programs find each other."""
    return os.pathsep.join([str(JUDGES / "prefix/bin"), path, str(JUDGES / "bin")])
