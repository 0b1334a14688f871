"""Somebody who follows docs/guides/sandbox-configuration.md, with a terminal for alice and one for bob."""

import contextlib
import io
import json
import os
import subprocess

from local import play, stores
from local.deploy import find_engine

FAILED, WAITS = 4, 8
# The provider itself waits for minutes until it believes that a queue is gone.
SECONDS = 900


def engine(folder, *arguments):
    """What the engine prints in a folder. It has no credentials."""
    environment = {"PATH": os.defpath, "HOME": str(folder.parent), "CHECKPOINT_DISABLE": "1", "AWS_EC2_METADATA_DISABLED": "true"}
    done = subprocess.run([find_engine().path, *arguments], cwd=folder, env=environment, capture_output=True, text=True, timeout=SECONDS)
    assert done.returncode == 0, done.stderr
    return done.stdout


class Newcomer:
    def __init__(self, stack, mirror):
        self.stack, self.mirror = stack, mirror
        self.shells = {}
        # Each command with all that it has printed.
        self.printed = []
        for person in ("alice", "bob", "administrator"):
            with contextlib.redirect_stdout(io.StringIO()) as exports:
                play.speak_as(person)
            self.shells[person] = exports.getvalue()

    def plangate(self, person, *arguments, expect=0, folder=None):
        done = subprocess.run(
            ["sh", "-c", f'{self.shells[person]}\nexec plangate "$@"', "sh", *arguments], cwd=folder,
            env={"PATH": os.defpath, "HOME": str(self.stack.directory / "home"), "PLANGATE_ENGINE": str(find_engine().path)},
            capture_output=True, text=True, timeout=SECONDS)
        self.printed.append((f"plangate {' '.join(map(str, arguments))}", (done.stdout + done.stderr).encode()))
        assert done.returncode == expect, f"exit code {done.returncode}\n{done.stdout}{done.stderr}"
        return done.stdout

    def add(self, folder, *secrets, reads=()):
        """Adds a workspace with the name of the folder. Its plans can read these secrets, and the data in `reads`."""
        play.add_workspace(folder.name, plan_secrets=secrets, plan_reads=reads)

    def propose(self, folder, *options, expect=WAITS):
        """Gives the id of the run."""
        return self.plangate("alice", "propose", ".", "--workspace", folder.name, "--watch", *options, expect=expect, folder=folder).split()[0]

    def approve(self, run):
        self.plangate("bob", "approve", run, "--yes", "--watch")
        assert self.record(run)["status"] == "applied"

    def record(self, run):
        return json.loads(self.plangate("bob", "show", run, "--json"))["run"]

    def plan_file(self, folder, run):
        """Writes the very plan file that the run has stored beside the folder."""
        plan, = (content for place, content in stores.objects(self.stack, set()) if f"/artifacts/{run}" in place and not place.endswith("(metadata)"))
        (folder.parent / run).write_bytes(plan)
        return folder.parent / run

    def refused_hosts(self):
        """What providers have tried to reach besides the emulator."""
        return set((self.stack.directory / "proxy.refused").read_text().split())
