"""The installer upgrades, without a clone, what the commands of each published release have deployed."""

import json
import os
import sys

import pytest

import served
from clone import Clone
from local.stack import Stack
from tests.upgrade import history
from tests.upgrade.installation import NAME, Installation, source


@pytest.mark.parametrize("old", history.SELECTED)
@pytest.mark.stack
def test_the_installer_takes_over_an_installation(old, tmp_path):
    with Stack.start(f"one-command-{os.getpid()}") as stack, served.serve(tmp_path / "served") as url:
        installation, clone, path = Installation(stack, tmp_path, old), Clone(stack, tmp_path, url), tmp_path / "deploy.json"
        engine = {"name": clone.engine.name, "version": clone.engine.version}
        settings = {**json.loads(path.read_text()), "workspaces": {"shop": {"engine": engine, "policy": "default"}}}
        path.write_text(json.dumps(settings))
        clone.types(f"cd {source(old)}; {sys.executable} -m deploy.onboard {path} shop --release {tmp_path / old} --yes --pause 0.1")
        before = clone.stacks()
        people = {name: {"role": name, "actions": ["read", "propose", "approve"]} for name in ("alice", "bob")}
        path.write_text(json.dumps({**settings, "image": {"engines": [engine]}, "people": people}))
        address = clone.publish("today")
        command = f"{clone.leave('today')} --settings {path} --release {address} --pause 0.2"
        screen = clone.types(command, [("Apply these changes?", "yes"), ("Upgrade the record format?", "yes")])
        assert old >= "0.4" or "IsolationPolicy" in screen, "each release gets today's isolation of its workspaces"
        assert installation.parameter("RecordFormat") == "8" and "@sha256:" in clone.stacks()[NAME]["RunnerImage"]
        for name, values in clone.stacks().items():
            assert all(values[key] == value for key, value in before[name].items() if key.endswith(("Table", "Bucket", "KeyArn")))
        clone.approves(clone.proposes("shop"))
