"""Where the installer keeps its files: in `target` of the checkout that it runs from, or else with the user's data."""

import hashlib
import os
import pathlib

# The folder that has the package `deploy`.
ROOT = pathlib.Path(__file__).resolve().parent.parent
IN_CHECKOUT = (ROOT / "infra/gate.yaml").is_file()
# The folder that has the pages below `docs`. The wheel carries them inside its package.
PACKED_PAGES = "deploy/pages"
PAGES = ROOT if IN_CHECKOUT else ROOT / PACKED_PAGES


def _own_folder() -> pathlib.Path:
    """One for each working folder, and not in it: programs are started from there, so a repository must not be able to supply them."""
    data = os.environ.get("XDG_DATA_HOME") or pathlib.Path.home() / ".local/share"
    return pathlib.Path(data, "plangate-install", hashlib.sha256(os.getcwdb()).hexdigest()[:16])


# `plangate-install prove` names a folder in this variable, so that its trial leaves the files of an installation alone.
ELSEWHERE = "PLANGATE_INSTALL_WORK"
_given = os.environ.get(ELSEWHERE)
WORK = pathlib.Path(_given) if _given else ROOT / "target" if IN_CHECKOUT else _own_folder()
ENVIRONMENT = WORK / "plangate.env" if _given or IN_CHECKOUT else pathlib.Path("plangate.env").absolute()
