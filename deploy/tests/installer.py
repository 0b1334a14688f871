"""The installer in an environment of its own, as `uvx` and `pipx` make it."""

import subprocess
import sys
import sysconfig
import venv

PIP = [sys.executable, "-m", "pip", "--quiet", "--disable-pip-version-check", "--no-cache-dir"]


def installed(source, folder, *options):
    """Its command. The libraries are those of the tests, so nothing is downloaded."""
    venv.create(folder, symlinks=True)
    packages, = folder.glob("lib/*/site-packages")
    (packages / "libraries.pth").write_text(sysconfig.get_path("purelib"))
    subprocess.run([folder / "bin/python", *PIP[1:], "install", "--no-index", "--no-compile", *options, source], check=True)
    return folder / "bin/plangate-install"
