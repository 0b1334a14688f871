"""Fills a running sandbox with workspaces and runs, so that the console has something to show: `make up SAMPLE=1`."""

import json
import os
import pathlib
import subprocess
import tempfile
import urllib.parse
import urllib.request
from collections.abc import Callable
from typing import Any

from . import deploy, github_beside, recorded
from .stack import PATIENCE, StackError, wait_for

SERVICE = 'resource "terraform_data" "service" {\n  input = { image = "app:%s", replicas = 3 }\n}\n\noutput "url" {\n  value = "https://app.example.com"\n}\n'
TYPOS = 'resource "terraform_data" "index" {\n  inptu = "products"\n}\n\nresource "terraform_data" "synonyms" {\n  imput = ["sofa", "couch"]\n}\n'
# Each workspace is applied once, and then gets this proposal: its message, its file, and what becomes of it.
CHANGES = {
    "storefront": ("Release storefront 1.5.0", SERVICE % "1.5.0", "awaiting_approval"),
    "payments": ("Release payments 1.5.0", SERVICE % "1.5.0", "rejected"),
    "search": ("Add the search index", SERVICE % "1.4.2" + TYPOS, "failed"),
}
# The workspaces that pull requests change, each with the title and the file of its open one. The first needs only a review.
PULL_REQUESTS = {
    "catalog": ("Release catalog 1.5.0", SERVICE % "1.5.0"),
    "ledger": ("Key the ledger by entry, and let the vendor in (a recorded plan)", recorded.PLACEHOLDER + SERVICE % "1.4.2"),
}


def fill(gate: deploy.Gate, add_workspace: Callable[[str, bool], None], github_page: str) -> None:
    """The gate needs the engine of `recorded.replaying`."""
    alice, bob = (gate.environment(gate.person(name)) for name in ("alice", "bob"))
    with tempfile.TemporaryDirectory() as top:
        def plangate(person: dict[str, str], *arguments: str) -> Any:
            done = subprocess.run([deploy.binary("plangate", "dev"), "--json", *arguments], env={"PATH": os.defpath, "HOME": top, **person}, cwd=top,
                                  stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
            answer = json.loads(done.stdout or "{}")
            if "run" not in answer:
                raise StackError(f"`plangate {' '.join(arguments)}` failed: {done.stderr.strip()}")
            return answer["run"]

        def propose(name: str, message: str, text: str) -> Any:
            pathlib.Path(top, "main.tf").write_text(text)
            return plangate(alice, "propose", ".", "--workspace", name, "--message", message, "--watch")

        for name, (message, text, status) in CHANGES.items():
            add_workspace(name, False)
            plangate(bob, "approve", propose(name, f"Set up {name}", SERVICE % "1.4.2")["id"], "--yes", "--watch")
            run = propose(name, message, text)
            if status == "rejected":
                plangate(bob, "reject", run["id"], "--reason", "The migration has to run first")
            elif run["status"] != status:
                raise StackError(f"the sample run of `{name}` is `{run['status']}` instead of `{status}`")

        def waiting(name: str) -> Any:
            """The newest run of a workspace, if it awaits approval."""
            listed = subprocess.run([deploy.binary("plangate", "dev"), "--json", "runs", "--workspace", name], env={"HOME": top, **bob},
                                    capture_output=True, check=True)
            return next((run for run in json.loads(listed.stdout)["runs"][:1] if run["status"] == "awaiting_approval"), {})

        # The first apply of a workspace is approved after its merge.
        for name in PULL_REQUESTS:
            add_workspace(name, True)
        _push(gate, "set-up", "Set up the catalog and the ledger", dict.fromkeys(PULL_REQUESTS, SERVICE % "1.4.2"))
        wait_for(lambda: all(map(waiting, PULL_REQUESTS)), PATIENCE, "the plans of the first pull request", 0.5)
        _press(f"{github_page}/pull/1", "review", "bob")
        _press(f"{github_page}/pull/1", "merge", "alice")
        for name in PULL_REQUESTS:
            merged = wait_for(lambda name=name: "provenance" in (run := waiting(name)) and run, PATIENCE, "the run of the merge", 0.5)
            plangate(bob, "approve", merged["id"], "--yes", "--watch")

        for name, (title, text) in PULL_REQUESTS.items():
            _push(gate, name, title, {name: text})
            wait_for(lambda name=name: waiting(name), PATIENCE, f"the plan of `{name}`", 0.5)


def _push(gate: deploy.Gate, branch: str, message: str, texts: dict[str, str]) -> None:
    """Opens a pull request on the fake GitHub. `texts` has the new `main.tf` of each directory."""
    with github_beside.pushing(gate.stack, branch, message) as clone:
        for name, text in texts.items():
            (clone / name).mkdir(exist_ok=True)
            (clone / name / "main.tf").write_text(text)


def _press(page: str, action: str, person: str) -> None:
    direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    direct.open(page, urllib.parse.urlencode({"action": action, "person": person}).encode(), PATIENCE).close()
