"""Fills a running sandbox with workspaces and runs, so that the console has something to show: `make up SAMPLE=1`."""

import json
import os
import pathlib
import subprocess
import tempfile
from collections.abc import Callable
from typing import Any

from . import deploy, recorded
from .stack import StackError

SERVICE = 'resource "terraform_data" "service" {\n  input = { image = "app:%s", replicas = 3 }\n}\n\noutput "url" {\n  value = "https://app.example.com"\n}\n'
TYPOS = 'resource "terraform_data" "index" {\n  inptu = "products"\n}\n\nresource "terraform_data" "synonyms" {\n  imput = ["sofa", "couch"]\n}\n'
# Each workspace is applied once, and then gets this proposal: its message, its file, and what becomes of it.
CHANGES = {
    "ledger": ("Key the ledger by entry, and let the vendor in (a recorded plan)", recorded.PLACEHOLDER + SERVICE % "1.4.2", "awaiting_approval"),
    "storefront": ("Release storefront 1.5.0", SERVICE % "1.5.0", "awaiting_approval"),
    "payments": ("Release payments 1.5.0", SERVICE % "1.5.0", "rejected"),
    "search": ("Add the search index", SERVICE % "1.4.2" + TYPOS, "failed"),
}


def fill(gate: deploy.Gate, add_workspace: Callable[[str], None]) -> None:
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
            add_workspace(name)
            plangate(bob, "approve", propose(name, f"Set up {name}", SERVICE % "1.4.2")["id"], "--yes", "--watch")
            run = propose(name, message, text)
            if status == "rejected":
                plangate(bob, "reject", run["id"], "--reason", "The migration has to run first")
            elif run["status"] != status:
                raise StackError(f"the sample run of `{name}` is `{run['status']}` instead of `{status}`")
