"""The file with which a shell uses this control plane, and the command `plangate-install` that it puts on PATH."""

import os
import pathlib
import shlex
import shutil
import sys

from ci.install import write_program

from .. import dist
from ..places import ENVIRONMENT, IN_CHECKOUT, PAGES, ROOT, WORK

# The installer with its libraries, if it was started from a cache.
COPY = WORK / "installer"


def write(region: str, stack: dict[str, str]) -> None:
    """`stack` has the parameters and outputs of the control plane."""
    root = _lasting_root()
    variables = {"PLANGATE_API": stack["ApiUrl"], "PLANGATE_GATE": stack["GateName"], "PLANGATE_ARCHIVE": stack["ArchiveBucket"], "AWS_REGION": region,
                 "PLANGATE_FILES": str(root / PAGES.relative_to(ROOT))}
    lines = [f"export {name}={shlex.quote(value)}\n" for name, value in variables.items()]
    lines.append(f'export PATH={shlex.quote(str(dist.PROGRAM.parent))}:"$PATH"\n')
    ENVIRONMENT.write_text("".join(lines))
    write_program(dist.PROGRAM.with_name("plangate-install"), f'#!/bin/sh\nexec {shlex.join(command(root))} "$@"\n'.encode())


def command(root: pathlib.Path = ROOT) -> list[str]:
    """Starts the installer in `root`: `uvx` and `pipx run` put nothing on PATH. With -I, Python imports nothing from the working folder."""
    start = "from deploy.command import main; main()"
    if _is_copy(root):
        # The Python behind the cached environment. With -S, its own libraries cannot hide those of the copy.
        return [os.path.realpath(sys.executable), "-I", "-S", "-c", f"import site; site.addsitedir({str(root)!r}); {start}"]
    return [sys.executable, "-I", "-c", f"import sys; sys.path.append({str(root)!r}); {start}"]


def _is_copy(root: pathlib.Path) -> bool:
    # `prove` starts a copy with another work folder, so the name tells.
    return not IN_CHECKOUT and root.name == COPY.name


def _lasting_root() -> pathlib.Path:
    """The folder with the installer's packages. `uvx` and `pipx run` have it in a cache, which they clean, so it is copied."""
    # uv also marks each environment itself, even that of `uv tool install`.
    is_cached = any((folder / "CACHEDIR.TAG").is_file() for folder in pathlib.Path(sys.prefix).resolve().parents)
    if IN_CHECKOUT or _is_copy(ROOT) or not is_cached:
        return ROOT
    fresh = COPY.with_name(f"{COPY.name}.new")
    shutil.rmtree(fresh, ignore_errors=True)
    shutil.copytree(ROOT, fresh)
    shutil.rmtree(COPY, ignore_errors=True)
    return fresh.rename(COPY)
