"""The repository in whose checkout the installer runs, and its root modules, which `plangate repo init` finds."""

import dataclasses
import json
import os
import pathlib
import re
import shutil
import subprocess
import tempfile
from typing import Any

from ci.install import DEFAULT_ENGINE

from .. import DeployError, dist
from ..account import say

# `https://user@host:port/path` or `user@host:path`. The user can contain a token, so it is not kept.
REMOTE = re.compile(r"(?:(?P<scheme>\w+)://)?(?:[^/]*@)?(?P<host>[\w.-]+)(?(scheme)(?P<port>:\d+)?/|:/?)(?P<path>[\w.-]+(?:/[\w.-]+?)+)(?:\.git)?/?", re.ASCII)


@dataclasses.dataclass(frozen=True)
class Checkout:
    """A work tree of git. `repository` is the host and the path of its remote, and `origin` begins the URLs of that server's pages."""

    top: pathlib.Path
    repository: str
    origin: str

    def root_modules(self, settings: dict[str, Any]) -> list[dict[str, Any]]:
        """The workspaces that `add_workspaces` would add to these settings."""
        report, _ = self._init(settings, "--dry-run")
        return [each for each in report["workspaces"] if each["name"] not in settings.get("workspaces", {})]

    def add_workspaces(self, settings: dict[str, Any], is_beside: bool) -> dict[str, Any]:
        """Adds the root modules to `plangate.yaml`. Returns the settings with their workspaces."""
        report, written = self._init(settings, *["--beside"] * is_beside)
        for title, notes in (("note", report["notes"]), ("left out", report["left_out"])):
            for note in notes:
                say(printable(f"  {title}: {note['place']}: {note['message']}"))
        return settings | {"workspaces": written.get("workspaces", {})}

    def _init(self, settings: dict[str, Any], *options: str) -> tuple[Any, Any]:
        """The report of `plangate repo init`, and the settings afterwards. It works on a copy, so that an answer can still be changed."""
        if not any(map(shutil.which, ("tofu", "terraform", os.environ.get("PLANGATE_ENGINE", "")))):
            settings = {"image": {"engines": [dict(zip(("name", "version"), DEFAULT_ENGINE.split(), strict=True))]}} | settings
        with tempfile.TemporaryDirectory() as folder:
            copy = pathlib.Path(folder, "deploy.json")
            copy.write_text(json.dumps(settings))
            done = subprocess.run([dist.PROGRAM, "--json", "repo", "init", "--settings", copy, *options], cwd=self.top, stdin=subprocess.DEVNULL,
                                  capture_output=True, text=True, check=False)
            report = json.loads(done.stdout or "{}")
            if "workspaces" not in report:
                raise DeployError(f"`plangate repo init` cannot read {self.top}: {done.stderr.strip()}")
            return report, json.loads(copy.read_text())


def find() -> Checkout | None:
    """The checkout around the working directory, if it has a remote and is not plangate's own."""
    def git(*arguments: str) -> str:
        return subprocess.run(["git", *arguments], stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False).stdout.strip()

    top = git("rev-parse", "--show-toplevel") if shutil.which("git") else ""
    remote = REMOTE.fullmatch(git("ls-remote", "--get-url")) if top and not dist.checkout(top) else None
    if not remote:
        return None
    host = remote["host"].lower()
    origin = f"{remote['scheme']}://{host}{remote['port'] or ''}" if remote["scheme"] in ("http", "https") else f"https://{host}"
    return Checkout(pathlib.Path(top), f"{host}/{remote['path']}", origin)


def has_s3_states(root_modules: list[dict[str, Any]]) -> bool:
    """Whether side-by-side mode is possible."""
    return any((each["state"] or "").startswith("s3://") for each in root_modules)


def printable(text: str) -> str:
    """Text that others have written, without escape sequences."""
    return "".join(character if character.isprintable() else "?" for character in text)
