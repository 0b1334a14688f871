"""The repository in whose checkout the installer runs, and its root modules, which `plangate repo init` finds."""

import dataclasses
import json
import os
import pathlib
import re
import shutil
import subprocess
import tempfile
import urllib.parse
from collections.abc import Container, Iterable
from typing import Any

from ci.install import DEFAULT_ENGINE

from .. import DeployError, dist
from ..account import say
from .answers import Ask

# `https://user@host:port/path` or `user@host:path`. The user can contain a token, so it is not kept.
REMOTE = re.compile(r"(?:(?P<scheme>\w+)://)?(?:[^/]*@)?(?P<host>[\w.-]+)(?(scheme)(?P<port>:\d+)?/|:/?)(?P<path>[\w.-]+(?:/[\w.-]+?)+)(?:\.git)?/?", re.ASCII)
# The public servers, by the names under which they take SSH connections. Two of these are for port 443.
PUBLIC_HOSTS = {"github.com": "github.com", "ssh.github.com": "github.com", "gitlab.com": "gitlab.com", "altssh.gitlab.com": "gitlab.com"}
# The options of `plangate repo init` for the answers that have one.
MODES = {"beside": ("--beside",), "keep": ("--keep-state",)}


@dataclasses.dataclass(frozen=True)
class Checkout:
    """A work tree of git. `repository` is the host and the path of its remote, and `origin` begins the URLs of that server's pages."""

    top: pathlib.Path
    repository: str
    origin: str
    # The host in a remote for SSH. It can be an alias, or differ from that of the server's pages.
    ssh_host: str | None = dataclasses.field(default=None, compare=False)

    @property
    def host(self) -> str:
        """The first part of `repository`."""
        return self.repository.partition("/")[0]

    def on_server(self, origin: str) -> Checkout:
        """The same, on the server whose pages begin with `origin`."""
        return dataclasses.replace(self, repository=f"{urllib.parse.urlsplit(origin).hostname}/{self.repository.partition('/')[2]}", origin=origin)

    def git(self, *arguments: str) -> str:
        """What a command of git prints."""
        return _output("git", "-C", str(self.top), *arguments)

    def check(self) -> dict[str, Any]:
        """The report of `plangate repo check`. Empty if the repository cannot be read."""
        try:
            return dict(json.loads(_output(str(dist.PROGRAM), "--json", "repo", "check", folder=self.top)))
        except ValueError:
            return {}

    def with_programs(self, workspaces: Container[str]) -> list[str]:
        """The directories of these workspaces that run a program which the default image lacks."""
        report = self.check()
        used = {each["folder"] for each in report.get("folders", []) if any(one["workspace"] in workspaces for one in each["workspaces"])}
        return [root["folder"] for root in report.get("roots", []) if root["folder"] in used and any(one["code"] == "program" for one in root["obstacles"])]

    def root_modules(self, settings: dict[str, Any]) -> list[dict[str, Any]]:
        """The workspaces that `add_workspaces` would add to these settings. Of some, only the bucket tells where the state is."""
        report = self.init(settings, "--dry-run")[0]
        if report["left_out"] and not report["workspaces"]:
            report = self.init(settings, "--dry-run", "--keep-state", "--no-lock")[0]
        return [each for each in report["workspaces"] if each["name"] not in settings.get("workspaces", {})]

    def all_root_modules(self, settings: dict[str, Any]) -> list[dict[str, Any]]:
        """Those that the files show, also if the settings have them."""
        return list(self.init(settings, "--dry-run")[0]["workspaces"])

    def add_workspaces(self, settings: dict[str, Any], mode: str, ask: Ask | None = None) -> dict[str, Any]:
        """Adds the root modules to `plangate.yaml`. Returns the settings with their workspaces. `mode` is the answer to the installer's question."""
        options = list(MODES.get(mode, ()))
        if mode == "keep" and ask and (unlocked := self.init(settings, *options, "--dry-run")[0]["without_lock"]):
            say(printable(f"These backends have no lock: {', '.join(unlocked)}"))
            say("If your pipeline passes one with `-backend-config`, plangate must take it too, or both can write at once.")
            options += ["--no-lock"] * ask("Your own runs take no lock, yes or no", "yes|no|y|n", "enter yes or no", "no").startswith("y")
        report, written = self.init(settings, *options)
        for title, notes in (("note", report["notes"]), ("left out", report["left_out"])):
            for note in notes:
                say(printable(f"  {title}: {note['place']}: {note['message']}"))
        # `plangate repo init` names the repository as the remote does.
        as_in_remote = rf"{re.escape(self.ssh_host or self.host)}(:\d+)?/{re.escape(self.repository.partition('/')[2])}"
        for rules in (each.get("pull_requests") or {} for each in written.get("workspaces", {}).values()):
            if self.ssh_host not in (None, self.host) and re.fullmatch(as_in_remote, rules.get("repository", ""), re.IGNORECASE):
                rules["repository"] = self.repository
        return settings | {"workspaces": written.get("workspaces", {})}

    def init(self, settings: dict[str, Any], *options: str) -> tuple[Any, Any]:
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


def root_modules_here(settings: dict[str, Any]) -> list[dict[str, Any]]:
    """All root modules of the checkout around the working directory, which needs no remote."""
    here = without_remote()
    return here.all_root_modules(settings) if here else []


def without_remote() -> Checkout | None:
    """The checkout around the working directory, as that of no repository."""
    top = _top()
    return Checkout(pathlib.Path(top), "", "") if top else None


def _top() -> str:
    top = _output("git", "rev-parse", "--show-toplevel")
    return top if top and not dist.checkout(top) else ""


def find(connected: Iterable[str] = ()) -> Checkout | None:
    """The checkout around the working directory, if it has a remote and is not plangate's own. `connected` are the repositories of the settings."""
    top = _top()
    remote = REMOTE.fullmatch(_output("git", "ls-remote", "--get-url")) if top else None
    if not remote:
        return None
    host, path = remote["host"].lower(), remote["path"]
    if remote["scheme"] in ("http", "https"):
        return Checkout(pathlib.Path(top), f"{host}/{path}", f"{remote['scheme']}://{host}{remote['port'] or ''}")

    # The answer to the question about an unknown host is kept only as the name of the repository.
    confirmed = [name.partition("/")[0] for name in connected if name.partition("/")[2].lower() == path.lower()]
    server = PUBLIC_HOSTS.get(host) or PUBLIC_HOSTS.get(_ssh_target(remote["host"])) or (confirmed[0] if len(confirmed) == 1 else host)
    return Checkout(pathlib.Path(top), f"{server}/{path}", f"https://{server}", host)


def _ssh_target(alias: str) -> str:
    """The host to which SSH's configuration leads. It connects to nothing."""
    found = re.search("^hostname (.+)$", _output("ssh", "-G", "--", alias), re.MULTILINE)
    return found[1].lower() if found else ""


def _output(*command: str, folder: pathlib.Path | None = None) -> str:
    """Empty if the program is not installed."""
    try:
        return subprocess.run(command, cwd=folder, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False).stdout.strip()
    except FileNotFoundError:
        return ""


def has_s3_states(root_modules: list[dict[str, Any]]) -> bool:
    """Whether states can be read side by side, or kept where they are."""
    return any((each["state"] or "").startswith("s3://") for each in root_modules)


def printable(text: str) -> str:
    """Text that others have written, without escape sequences."""
    return "".join(character if character.isprintable() else "?" for character in text)
