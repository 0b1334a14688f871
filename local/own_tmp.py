"""Gives each task of a stack a /tmp of its own, as on Fargate, so that a run neither meets the machine's files there nor those of another run.

That needs root, or a kernel that lets users mount in a namespace. Elsewhere the tasks share the machine's /tmp, and the runner leaves it alone.
"""

import functools
import getpass
import os
import pathlib
import subprocess
import sys
import tempfile
from collections.abc import Iterable

from .launcher.container import OWN_TMP
from .stack import ROOT

TMP = pathlib.Path("/tmp")


@functools.cache
def is_possible() -> bool:
    """Whether this user can mount one."""
    program = "from local.launcher.container import mount_own_tmp; mount_own_tmp([])"
    return subprocess.run([sys.executable, "-S", "-c", program], cwd=ROOT, capture_output=True).returncode == 0


def _user() -> str:
    """The name that pytest has for this user."""
    try:
        return getpass.getuser()
    except (KeyError, OSError):
        return "unknown"


def provide(stack_folder: pathlib.Path, needed: Iterable[str | pathlib.Path]) -> bool:
    """Does so for the tasks that start from now on, if it is possible. They still reach the stack and the paths in `needed`."""
    if not is_possible():
        return False
    # Tests exchange files with providers in the folders of pytest.
    paths = [stack_folder, ROOT, tempfile.gettempdir(), TMP / f"pytest-of-{_user()}", *needed]
    listed = stack_folder / OWN_TMP
    names = set(listed.read_text().splitlines()) if listed.exists() else set()
    for path in paths:
        for form in (pathlib.Path(os.path.abspath(path)), pathlib.Path(path).resolve()):
            if TMP in form.parents:
                names.add(form.relative_to(TMP).parts[0])
    # A task that starts now must not read half a list.
    fresh = listed.with_suffix(".new")
    fresh.write_text("".join(f"{name}\n" for name in sorted(names)))
    fresh.replace(listed)
    return True
