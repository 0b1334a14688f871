"""A task's own /tmp, with and without root."""

import ctypes
import os
import pathlib
import subprocess
import tempfile

import pytest

from local import own_tmp
from local.launcher import container

NOBODY = 65534


@pytest.mark.parametrize("is_root", [True, False])
def test_it_has_only_the_listed_entries_and_leaves_the_machine_alone(is_root: bool) -> None:
    if not own_tmp.is_possible() or (is_root and os.geteuid() != 0):
        pytest.skip("needs root, or the right to mount in a namespace")

    def enter() -> None:
        if not is_root and os.geteuid() == 0:
            os.setgid(NOBODY)
            os.setuid(NOBODY)
            # After a change of the user, /proc/self belongs to root until the next `exec`.
            ctypes.CDLL(None).prctl(4, 1, 0, 0, 0)  # PR_SET_DUMPABLE
        container.mount_own_tmp([shared.name, "absent"])

    with tempfile.TemporaryDirectory(dir=own_tmp.TMP) as listed, tempfile.NamedTemporaryFile(dir=own_tmp.TMP) as hidden:
        shared = pathlib.Path(listed)
        shared.chmod(0o777)
        script = f"ls -A /tmp; echo task > {hidden.name}; echo task > {shared}/file"
        try:
            done = subprocess.run(["/bin/sh", "-ec", script], preexec_fn=enter, cwd="/", capture_output=True, text=True, check=True)
        except subprocess.SubprocessError as error:
            if is_root or isinstance(error, subprocess.CalledProcessError):
                raise
            pytest.skip("this kernel lets only root mount")
        assert done.stdout.split() == [shared.name]
        assert (hidden.read(), (shared / "file").read_text()) == (b"", "task\n")
