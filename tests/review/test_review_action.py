"""The action with `plans`, against a fake GitHub."""

import json
import os
import re
import shutil
import subprocess
import sys

import pytest
import yaml

from local.deploy import binary
from local.stack import ROOT
from tests.e2e.pipelines import BOT, STRANGER, Forge


@pytest.fixture
def forge(tmp_path):
    shutil.copytree(ROOT / "examples/second-policy", tmp_path / "my app")
    (tmp_path / "event").write_text(json.dumps({"pull_request": {"number": 12}}))
    with Forge("") as fake:
        yield fake


def run_action(directory, forge, inputs):
    action = yaml.safe_load((ROOT / "action.yml").read_text())
    step, = action["runs"]["steps"]
    values = {name: one["default"] for name, one in action["inputs"].items()} | {"token": forge.comment_token, "cli": str(binary("plangate", "dev"))} | inputs
    environment = {name: values.get(re.search(r"\.(\S+)", expression)[1], "") for name, expression in step["env"].items()} | {
        "PATH": f"{os.path.dirname(sys.executable)}:{os.defpath}", "GITHUB_ACTION_PATH": str(ROOT), "GITHUB_API_URL": forge.address,
        "GITHUB_REPOSITORY": "acme/shop", "GITHUB_EVENT_PATH": str(directory / "event"), "GITHUB_STEP_SUMMARY": str(directory / "summary")}
    return subprocess.run(["bash", "-ec", step["run"]], cwd=directory, env=environment, capture_output=True, text=True, check=False)


def test_one_comment_follows_the_plans_even_when_they_fail(tmp_path, forge):
    forge.write(forge.comments, BOT, "<!-- plangate\npull request -->")
    assert run_action(tmp_path, forge, {"plans": "**/plan.json", "fail-on": "high", "sarif": "out.sarif"}).returncode == 3
    _, comment = forge.comments
    assert "overwrites" in comment["body"] and comment["body"].endswith((tmp_path / "summary").read_text())
    assert "my%20app/main.tf" in (tmp_path / "out.sarif").read_text()

    forge.comments.insert(0, {**comment, "id": 1, "user": {"login": STRANGER}})
    (tmp_path / "my app/plan.json").unlink()
    assert run_action(tmp_path, forge, {"plans": "**/plan.json"}).returncode == 1
    assert ["no plan could be reviewed" in one["body"] for one in forge.comments] == [False, False, True]


def test_a_read_only_token_gets_only_the_summary(tmp_path, forge):
    forge.refusals.append((403, {}))
    assert run_action(tmp_path, forge, {"plans": "my app\n"}).returncode == 0
    assert forge.comments == [] and "overwrites" in (tmp_path / "summary").read_text()


def test_without_plans_the_api_is_still_required(tmp_path, forge):
    assert "PLANGATE_API is not set" in run_action(tmp_path, forge, {}).stderr
