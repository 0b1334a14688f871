"""The programs of the engines in the settings: a local file, or a download that is pinned the first time."""

import pathlib
from collections.abc import Container
from typing import Any

from ci import install as downloads

from .. import DeployError, dist, engine_check
from ..account import say
from ..places import WORK
from ..release import digest

FOLDER = WORK / "engines"


def download(name: str, version: str, architecture: str) -> pathlib.Path:
    """Where the download of an engine is kept."""
    return FOLDER / f"{name}-{version}-{architecture}" / downloads.MAKERS[name].program


def provide(engines: list[dict[str, Any]], architecture: str, checked: Container[str] = ()) -> list[dict[str, Any]]:
    """The engines, each with its `file`. It adds a missing `sha256` to `engines`. Those in `checked` are in use already, and are not tried again."""
    found = []
    for engine in engines:
        name, version = engine["name"], engine["version"]
        label, path = f"{name} {version}", pathlib.Path(engine.get("file") or download(name, version, architecture))
        results = []
        if "file" not in engine and not (path.is_file() and digest(path) == engine.get("sha256")):
            downloads.write_program(path, downloads.engine(name, version, "linux", architecture))
            results.append("downloaded, and verified with its signed checksums")
        if not path.is_file():
            raise DeployError(f"{path} does not exist. To have the installer download {label}, remove `file` from its entry in `image.engines`")
        if (actual := digest(path)) != engine.setdefault("sha256", actual):
            raise DeployError(f"{path} has the SHA-256 {actual}, which differs from the `sha256` of {label} in `image.engines`. If you changed the version, "
                              "remove that `sha256`")
        if label not in checked:
            checks = engine_check.check(path, name, version) if dist.runs_here(architecture) else 0
            results.append(f"{checks} compatibility checks passed" if checks else "compatibility checks skipped, because it does not run on this machine")
        if results:
            say(f"{label}: {'; '.join(results)}")
        found.append({**engine, "file": str(path)})
    return found
