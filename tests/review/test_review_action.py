"""The action with `plans`, against a fake GitHub."""

import json
import os
import re
import shutil
import subprocess
import sys

import pytest

from local.deploy import binary
from local.stack import ROOT
from tests.e2e.actions import Runner, recipe
from tests.e2e.pipelines import BOT, STRANGER, Forge


@pytest.fixture
def forge():
    with Forge("") as fake:
        yield fake


@pytest.fixture
def new_runner(tmp_path, forge):
    shutil.copytree(ROOT / "examples/second-policy", tmp_path / "repo/my app")
    (tmp_path / "bin").mkdir()
    (tmp_path / "bin/plangate").symlink_to(binary("plangate", "dev"))
    path = f"{tmp_path}/bin:{os.path.dirname(sys.executable)}:{os.defpath}"
    return lambda **variables: Runner(tmp_path / "repo", forge, {"PATH": path} | variables, tmp_path / "store")


def test_one_comment_follows_the_plans_even_when_they_fail(new_runner, forge):
    forge.write(forge.comments, BOT, "<!-- plangate\npull request -->")
    runner = new_runner()
    result = runner.action({"plans": "**/plan.json", "fail-on": "high", "sarif": "out.sarif"})
    assert (result.code, result.outputs["verdict"], result.outputs["severity"]) == (3, "needs-review", "high")
    _, comment = forge.comments
    assert "overwrites" in comment["body"] and comment["body"].endswith(runner.summary.read_text())
    assert "my%20app/main.tf" in (runner.workspace / "out.sarif").read_text()

    forge.comments.insert(0, {**comment, "id": 1, "user": {"login": STRANGER}})
    (runner.workspace / "my app/plan.json").unlink()
    assert runner.action({"plans": "**/plan.json"}).code == 1
    assert ["no plan could be reviewed" in one["body"] for one in forge.comments] == [False, False, True]


def test_a_read_only_token_gets_only_the_summary(new_runner, forge):
    forge.refusals.append((403, {}))
    runner = new_runner()
    assert runner.action({"plans": "my app\n"}).code == 0
    assert forge.comments == [] and "overwrites" in runner.summary.read_text()


def test_without_plans_the_api_is_still_required(new_runner):
    runner = new_runner()
    assert runner.action({}).code == 1 and "PLANGATE_API is not set" in runner.log


def test_each_leg_keeps_its_own_comment(new_runner, forge):
    legs = [({}, {"env": "prod"}), ({}, {"env": "dev"}), ({"name": "called"}, {}), ({}, {})]

    for inputs, matrix in legs * 2:
        assert new_runner().action({"folder": "my app", "plans": "plan.json", **inputs}, {"matrix": matrix}).code == 0
    assert [one["body"].split("\n")[1] for one in forge.comments] == [
        f"{name} · directory `my app` · commit {forge.head[:12]}"
        for name in ("**`review`** · **`env=prod`**", "**`review`** · **`env=dev`**", "**`called`**", "**`review`**")]


@pytest.mark.parametrize("outcome", ["failure", "skipped", "cancelled"])
def test_a_plan_file_that_is_left_from_an_earlier_run_is_not_reviewed(new_runner, forge, outcome):
    runner = new_runner()
    (runner.workspace / "plan.log").write_text('{"@level":"info"}\n')
    (runner.workspace / "out.sarif").write_text("{}")
    result = runner.action({"plans": "my app", "log": "plan.log", "plan-outcome": outcome, "sarif": "out.sarif"})

    assert (result.code, result.outputs["verdict"]) == (1, "needs-review")
    assert "planning failed" in forge.comments[0]["body"] and "aws_s3_bucket_policy" not in forge.comments[0]["body"] + runner.log
    assert not (runner.workspace / "out.sarif").exists()


def test_the_current_description_accepts_a_finding_of_one_leg_if_the_workflow_allows_it(new_runner, forge):
    def review(env="dev", allowed="true"):
        return new_runner().action({"plans": "my app", "fail-on": "high", "accept-from-description": allowed}, {"matrix": {"env": env}})

    assert review().code == 3
    line = "plangate accept {}: it is the same policy".format(*re.findall(r"id ([0-9a-f]{12})", forge.comments[0]["body"]))
    for forge.description in (f"<!--\n{line}\n-->", f"````\n```\n{line}\n````", f"> a\n{line}", f'[a]: # "\n{line}\n"', line.partition(":")[0]):
        assert review().code == 3, forge.description

    forge.description = f"Adds `<!--`.\r\n> a\r\n\r\n```\r\nb\r\n```\r\n- `{line}`\r\n"
    result = review()
    assert (result.code, result.outputs["verdict"], result.outputs["severity"]) == (0, "needs-review", "high")
    assert "`it is the same policy`" in forge.comments[0]["body"]
    assert (review(env="prod").code, review(allowed="false").code) == (3, 3)


def test_text_of_a_description_and_a_matrix_stays_text(new_runner, forge):
    hostile = "@all `x` <img src=x> $(touch owned) \"; touch owned; \0\x1b[2J\u2028::error::x verdict=routine"
    inputs = {"plans": "my app", "accept-from-description": "true"}
    context = {"matrix": {"env": hostile.replace("\0", "\n")}}
    new_runner().action(inputs, context)
    forge.description = "plangate accept {}: {}".format(*re.findall(r"id ([0-9a-f]{12})", forge.comments[0]["body"]), hostile)

    runner = new_runner()
    assert runner.action(inputs, context).outputs["verdict"] == "needs-review"
    body = forge.comments[0]["body"]
    assert body.count("@all") == 2 and "\x1b" not in body and not list(runner.workspace.rglob("owned"))
    assert not re.search(r"@all|<img", re.sub(r"`[^`\n]*`", "", body))
    assert not re.search(r"^::error", runner.log, re.MULTILINE)


def commit(runner, *parents):
    """Checks out a new commit."""
    def git(*arguments):
        return subprocess.check_output(["git", "-c", "user.name=a", "-c", "user.email=a@example.com", *arguments], cwd=runner.workspace, text=True).strip()

    git("init", "--quiet")
    made = git("commit-tree", git("write-tree"), "-m", f"{len(list(runner.workspace.glob('.git/objects/*/*')))}", *(f"-p{each}" for each in parents))
    git("update-ref", "HEAD", made)
    return made


def test_a_comment_on_a_pull_request_gets_its_review_with_the_commit_that_is_checked_out(new_runner, forge):
    runner = new_runner(GITHUB_EVENT_NAME="issue_comment")
    runner.event.write_text(json.dumps({"issue": {"number": 12, "pull_request": {"url": "a"}}}))

    def heading():
        assert runner.action({"plans": "my app"}).code == 0
        comment, = forge.comments
        return re.findall(r"commit (\w+)(,?)", comment["body"].split("\n")[1])

    assert heading() == [], "the commit of the job is that of the default branch"
    main = commit(runner)
    assert heading() == [(main[:12], ",")], "it is marked as another one"
    forge.head = commit(runner, main)
    assert heading() == [(forge.head[:12], "")]
    commit(runner, main, forge.head)
    assert heading() == [(forge.head[:12], "")]


@pytest.mark.parametrize(("name", "event", "warns"), [("workflow_dispatch", {}, True), ("issue_comment", {"issue": {"number": 12}}, True), ("push", {}, False)])
def test_an_event_without_a_pull_request_gets_no_comment(new_runner, forge, name, event, warns):
    runner = new_runner(GITHUB_EVENT_NAME=name)
    runner.event.write_text(json.dumps(event))
    assert runner.action({"plans": "my app"}).code == 0
    assert (forge.comments, "::warning" in runner.log) == ([], warns) and runner.summary.read_text()


def test_the_recipe_for_comments_checks_out_no_fork(new_runner, forge):
    job = recipe("Review on a comment")["jobs"]["review"] | {"outputs": {"ref": "${{ steps.head.outputs.commit }}"}}
    assert job["steps"][1]["with"]["ref"] == job["outputs"]["ref"]
    for source, expected in [({"full_name": "acme/shop"}, forge.head), ({"full_name": "eve/shop"}, ""), (None, "")]:
        forge.source = source
        result = new_runner().job(job, {"github.event.issue.number": 12})
        assert (result.code == 0, result.outputs["ref"]) == (bool(expected), expected)


def test_a_binary_that_writes_no_report_is_refused(new_runner, tmp_path):
    (tmp_path / "old").write_text('#!/bin/sh\nunset PLANGATE_REVIEW_FILES\nexec plangate "$@"\n')
    (tmp_path / "old").chmod(0o755)
    runner = new_runner()
    result = runner.action({"plans": "my app", "sarif": "out.sarif", "cli": str(tmp_path / "old")})
    assert (result.code, result.outputs.get("severity") or None) == (1, None)
    assert not (runner.workspace / "out.sarif").exists()


@pytest.mark.parametrize(("name", "inputs"), [("plangate-review", {"plans": "my app"}), ("plangate", {"plans": "my app"}), ("plangate", {})])
def test_a_binary_without_the_jobs_is_refused_with_its_version(new_runner, tmp_path, name, inputs):
    (tmp_path / name).write_text(f'#!/bin/sh\necho "{name} 0.8.1 (revision 4f2c)"\n')
    (tmp_path / name).chmod(0o755)
    runner = new_runner()
    assert runner.action(inputs | {"cli": str(tmp_path / name)}).code == 1
    assert "0.9 or later" in runner.log and "0.8.1" in runner.log


def test_code_scanning_gets_a_deletion_at_the_configuration_although_the_job_fails(new_runner):
    runner = new_runner()
    change = {"actions": ["delete"], "before": {"identifier": "orders", "skip_final_snapshot": True}, "after": None}
    plan = {"format_version": "1.2", "resource_changes": [{"address": "aws_db_instance.orders", "type": "aws_db_instance", "change": change}]}
    (runner.workspace / "main.tf").write_text('provider "aws" {}\n')
    job = recipe("Code scanning")["jobs"]["scan"]
    job["steps"][2]["run"] = f"""echo '{json.dumps(plan)}' >tfplan; echo '{{"@level":"info"}}' >plan.log"""

    assert runner.job(job).code == 3
    result, = runner.sarif["runs"][0]["results"]
    assert result["locations"][0]["physicalLocation"]["artifactLocation"]["uri"] == "main.tf"
