"""What a review says while the engine converts a plan file."""

import os
import pty
import select
import subprocess

import pytest

from local.deploy import binary


@pytest.fixture
def start_review(tmp_path):
    """The shell is the engine. It runs the file `show`, which waits for the plan in a pipe."""
    (tmp_path / "tfplan").write_bytes(b"PK\x03\x04\x14\0tfplan")
    (tmp_path / "show").write_text("cat pipe")
    os.mkfifo(tmp_path / "pipe")
    return lambda stderr: subprocess.Popen([binary("plangate", "dev"), "review", "tfplan"], cwd=tmp_path, stdout=subprocess.DEVNULL, stderr=stderr,
                                           env={"PATH": os.defpath, "PLANGATE_ENGINE": "/bin/sh"})


@pytest.mark.parametrize("is_terminal", [True, False])
def test_only_a_terminal_is_told_what_the_review_waits_for(start_review, tmp_path, is_terminal):
    ours, theirs = pty.openpty() if is_terminal else os.pipe()
    with open(ours, "rb", buffering=0) as screen, open(theirs, "wb") as stderr, start_review(stderr) as review, (tmp_path / "pipe").open("w") as plan:
        # The engine has opened the pipe, so the review is waiting.
        told = screen.readline() if select.select([screen], [], [], 30 if is_terminal else 0)[0] else b""
        plan.write('{"format_version": "1.2", "resource_changes": []}')

    assert (review.returncode, b"tfplan" in told) == (0, is_terminal)
