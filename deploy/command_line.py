"""The archive of the command line: what is installed on a machine that has no checkout."""

import pathlib
import subprocess
import tempfile
from collections.abc import Sequence

from . import archives
from .places import ROOT

# Where each shell looks for completions, below a folder like /usr/local.
COMPLETIONS = {
    "bash": "share/bash-completion/completions/plangate",
    "fish": "share/fish/vendor_completions.d/plangate.fish",
    "zsh": "share/zsh/site-functions/_plangate",
}


def pack(program: pathlib.Path, name: str, folder: pathlib.Path, root: pathlib.Path = ROOT, notices: Sequence[pathlib.Path] = ()) -> pathlib.Path:
    """Writes NAME.tar.gz into `folder`. In it, NAME has `bin` and `share`, so it can be unpacked over /usr/local or ~/.local."""
    with tempfile.TemporaryDirectory() as temporary:
        made = pathlib.Path(temporary)
        licences = {f"share/doc/plangate/{each.name}": each for each in (root / "LICENSE", *notices)}
        files = {"bin/plangate": program, **licences, **documentation(program, made)}
        return archives.write(folder, name, files, programs=[program])


def documentation(program: pathlib.Path, folder: pathlib.Path) -> dict[str, pathlib.Path]:
    """Manual pages and completions, which the program itself writes; none if it is for another architecture than this machine's."""
    pages = folder / "man1"
    pages.mkdir()
    files = {}
    try:
        subprocess.run([program, "man", pages], check=True, capture_output=True)
        for shell, place in COMPLETIONS.items():
            files[place] = folder / shell
            files[place].write_bytes(subprocess.run([program, "completions", shell], check=True, stdout=subprocess.PIPE).stdout)
    except OSError:
        return {}
    return files | {f"share/man/man1/{page.name}": page for page in pages.iterdir()}
