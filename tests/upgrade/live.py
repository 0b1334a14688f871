"""An installation that the previous release's own installer has made, with a repository and its committed job."""

import contextlib
import json
import os
import pathlib
import re
import secrets
import signal
import subprocess
import sys
import time
from collections.abc import Iterator
from typing import Any

import installer
import served
from clone import Clone
from forms import click_through
from local import deploy
from local.github import GitHub
from local.stack import PATIENCE, REGION, Stack, second_after, wait_for
from test_connect_repository import AGREES, RESOURCE, check_out, run_on_github
from tests.upgrade import history

NAME, REPOSITORY = "plangate", "github.com/acme/shop"
# Runs in the source of the previous release, so that its own code packs it.
PUBLISH = """
import pathlib, sys, types
import linked, releases
from clone import Clone
folder, served, built = map(pathlib.Path, sys.argv[1:])
releases.built(built)
for name in ("plangate-runner", "plangate"):
    linked.launcher(built / name, (built / name).rename(built / f"real-{name}"), beside=name == "plangate-runner")
Clone.publish(types.SimpleNamespace(folder=folder, served=served, programs=built, url=""), "previous")
"""
# The installer of 0.8 keeps an older format, and lets nobody choose one. This is what it makes of an installation from before.
KEEP_FORMAT = "import deploy.record_format as f; f.newest = lambda _: {}; from deploy.command import main; exit(main())"
# Each apply notes the file `label` of its configuration, and one with the file `hold` waits.
BEFORE_THE_ENGINE = """if [ "$1" = apply ]; then
  [ ! -e label ] || cat label >>{0}/applies
  while [ -e hold ] && [ ! -e {0}/go ]; do sleep 0.2; done
fi
"""


@contextlib.contextmanager
def installed(folder: pathlib.Path, record_format: int | None = None) -> Iterator[Live]:
    with Stack.start(f"upgrade-{os.getpid()}") as stack, served.serve(folder / "served") as url, GitHub(folder / "github") as github:
        live = Live(stack, folder, url, github)
        live.install(record_format)
        yield live


class Live:
    """alice installs, proposes and merges. bob reviews and approves. `shop` has pull requests, `batch` and `queue` have none."""

    def __init__(self, stack: Stack, folder: pathlib.Path, url: str, github: GitHub) -> None:
        self.stack, self.folder, self.github = stack, folder, github
        self.clone = Clone(stack, folder, url)
        (stack.directory / "applies").touch()
        (stack.directory / "applies").chmod(0o666)
        deploy.quick_engine(stack, BEFORE_THE_ENGINE.format(stack.directory))

        source = history.checkout()
        variables = {"PLANGATE_PROGRAMS": str(history.programs()), "PYTHONPATH": f"{source}:{source}/deploy/tests"}
        command = [sys.executable, "-c", PUBLISH, self.clone.folder, self.clone.served, stack.directory / "built-previous"]
        subprocess.run(command, cwd=source, env=os.environ | variables, check=True)
        wheel, = (self.clone.served / "previous").glob("*.whl")
        self.previous_installer, self.previous = installer.installed(wheel, folder / "previous-installer", "--no-deps"), f"{url}/previous"

        github.remove_app()
        github.lift_limits()
        self.repository = github.create("acme/shop", {"app/main.tf": RESOURCE % "small", "plangate.yaml": "folders:\n  app: shop\n"})
        self.installer, self.today = check_out(self.clone, self.repository)
        self.clone.variables["GITHUB_API_URL"] = github.api

    def install(self, record_format: int | None) -> None:
        engine = {"name": self.clone.engine.name, "version": self.clone.engine.version}
        workspace = {"engine": engine, "policy": "default"}
        people = {name: {"role": name, "github": self.github.account(name).login, "actions": ["read", "propose", "approve", "administer"]}
                  for name in ("alice", "bob")}
        settings = {
            "region": REGION, "stack": NAME, "image": {"engines": [engine]}, "people": people, "repositories": {REPOSITORY: {}},
            "parameters": {"GitHubApiUrl": self.github.api, "PullRequestDecisions": "ENABLED"},
            "workspaces": {"shop": workspace | {"pull_requests": {"repository": REPOSITORY, "decide": True}}, "batch": workspace, "queue": workspace}}
        (self.clone.folder / "deploy.json").write_text(json.dumps(settings))
        answers = [AGREES, ("press Enter.", click_through), ("Are all of them new", "yes")]
        command = f"{self.previous_installer.with_name('python')} -c '{KEEP_FORMAT.format(record_format)}'" if record_format else self.previous_installer
        self.clone.types(f"{command} --pause 0.2 --release {self.previous} --without-sample", answers)
        self.clone.types("git add .github && git commit -qm job && git push -q")
        self.github.pushed(self.repository, "alice", "main")

    # -- the installer --------------------------------------------------------------------------------------------

    def upgrade(self, answers: Any = (), release: str | None = None, expect: int = 0) -> str:
        command = f"echo $$ >{self.folder}/installer.pid; exec {self.installer} --release {release or self.today} --yes"
        return self.clone.types(command, answers, expect=expect)

    def kill_installer(self, _screen: str) -> None:
        """Like a laptop that loses its power: the installer cleans up nothing."""
        os.killpg(int((self.folder / "installer.pid").read_text()), signal.SIGKILL)

    def gate(self) -> dict[str, str]:
        return self.clone.stacks()[NAME]

    # -- runs -----------------------------------------------------------------------------------------------------

    def previous_cli(self, *arguments: Any, by: str = "alice", expect: int = 0) -> str:
        variables = self.clone.variables | self.clone.identities[by] | {"PLANGATE_API": self.stack.api_url(self.gate()["ApiId"])}
        done = subprocess.run([history.programs() / "plangate", *map(str, arguments)], env=variables, stdin=subprocess.DEVNULL, capture_output=True,
                              text=True, timeout=PATIENCE)
        assert done.returncode == expect, done.stdout + done.stderr
        return done.stdout

    def propose(self, workspace: str, label: str, *files: str) -> str:
        """With the CLI of the previous release. Returns the run when it awaits approval."""
        (folder := self.folder / f"proposal-{label}").mkdir()
        for name, text in {"main.tf": RESOURCE % label, "label": f"{label}\n", **dict.fromkeys(files, "")}.items():
            (folder / name).write_text(text)
        run = json.loads(self.previous_cli("--json", "propose", folder, "--workspace", workspace))["run"]["id"]
        return self.wait(run, "awaiting_approval")["id"]

    def approve(self, run: str) -> None:
        self.previous_cli("approve", run, "--yes", by="bob")

    def record(self, run: str) -> dict[str, Any]:
        """From the table, because the API does not respond during an upgrade."""
        key = {"pk": {"S": f"RUN#{run}"}, "sk": {"S": "RUN"}}
        return json.loads(self.stack.client("dynamodb").get_item(TableName=NAME, Key=key, ConsistentRead=True)["Item"]["body"]["S"])

    def wait(self, run: str, status: str) -> dict[str, Any]:
        def look() -> dict[str, Any] | None:
            record = self.record(run)
            assert record["status"] == status or "ended_at" not in record, record
            return record if record["status"] == status else None
        return wait_for(look, PATIENCE, f"{run} to be {status}", pause=0.1)

    def runs(self, workspace: str) -> list[dict[str, Any]]:
        """Newest first."""
        return self.clone.plangate(f"runs --workspace {workspace}")["runs"]

    def applies(self) -> list[str]:
        """The labels of all configurations that the engine has begun to apply."""
        return (self.stack.directory / "applies").read_text().split()

    def let_applies_end(self, _screen: str = "") -> None:
        (self.stack.directory / "go").touch()

    # -- pull requests --------------------------------------------------------------------------------------------

    def job(self, pull: Any) -> None:
        """Runs the committed job for the newest commit, or for the merge."""
        subject = f"{self.repository.subject}:{'ref:refs/heads/main' if pull.merge_commit else 'pull_request'}"
        done = run_on_github(self.clone, pull, subject, self.folder / f"job-{secrets.token_hex(4)}")
        assert done.returncode == 0, done.stdout + done.stderr

    def open(self, label: str) -> tuple[Any, str]:
        """Returns a pull request and its run, when the comment shows the plan."""
        pull = self.github.open(self.repository, "alice", label, {"app/main.tf": RESOURCE % label, "app/label": f"{label}\n"})
        self.job(pull)
        run = self.runs("shop")[0]["id"]
        self.shows(pull, run)
        return pull, run

    def shows(self, pull: Any, run: str) -> None:
        def is_shown() -> bool:
            return any(re.search(rf"(?s)(?=.*{run})(?=.*<details)", each.body) and "⏳ Planning" not in each.body for each in self.github.own_comments(pull))
        try:
            self.github.server.wait(is_shown, f"the plan of {run} in {pull.url}", PATIENCE)
        finally:
            print(*(each.body for each in self.github.own_comments(pull)))

    def review(self, pull: Any) -> None:
        second_after(time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime()))  # a review in the same second as the plan does not count
        self.github.review(pull, "bob")

    def merge(self, pull: Any) -> None:
        self.github.merge(pull, "alice")
        self.job(pull)
