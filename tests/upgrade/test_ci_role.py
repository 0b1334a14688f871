"""The installer of 0.6 gave all jobs of a repository one role. The upgrade splits it, and the committed job keeps working."""

import json
import os
import sys

import pytest

import served
from clone import Clone
from deploy.install.ci_warnings import STEPS
from deploy.release import Release
from forms import click_through
from local.github import GitHub
from local.stack import Stack
from test_connect_repository import AGREES, RESOURCE, check_out, comment_with, grants_of_jobs, last_proposer, run_on_github
from tests.upgrade import history
from tests.upgrade.installation import Installation, source

pytestmark = [pytest.mark.stack, pytest.mark.skipif("0.6" not in history.SELECTED, reason="only the installer of 0.6 created such a role")]


def test_the_role_is_split_with_the_record_format_and_without_a_commit(tmp_path):
    with Stack.start(f"ci-role-{os.getpid()}") as stack, served.serve(tmp_path / "served") as url, GitHub(tmp_path / "github") as github:
        Installation(stack, tmp_path, "0.6")
        clone, path, name = Clone(stack, tmp_path, url), tmp_path / "deploy.json", "github.com/acme/shop"
        github.remove_app()
        repository = github.create("acme/shop", {"app/main.tf": RESOURCE % "small", "plangate.yaml": "folders:\n  app: shop\n"})
        old = clone.publish("old", lambda _: Release.load(tmp_path / "0.6"))
        program, today = check_out(clone, repository)

        settings = json.loads(path.read_text())
        settings["parameters"]["GitHubApiUrl"] = github.api
        engine = {"name": clone.engine.name, "version": clone.engine.version}
        shop = {"engine": engine, "policy": "default", "pull_requests": {"repository": name}}
        people = {each: {"role": each, "actions": ["read", "propose", "approve", "administer"]} for each in ("alice", "bob")}
        path.write_text(json.dumps(settings | {"workspaces": {"shop": shop}, "repositories": {name: {}}, "people": people}))
        clone.types(f"PYTHONPATH={source('0.6')} PLANGATE_INSTALL_WORK={tmp_path}/work {sys.executable} -m deploy.install {path} --release {old} --pause 0.2",
                    [AGREES, ("press Enter.", click_through)])
        clone.types("git add .github && git commit -qm job && git push -q")
        github.pushed(repository, "alice", "main")

        # The image of `Installation` has a script in place of the workspace's engine, so the installer builds one.
        path.write_text(json.dumps(json.loads(path.read_text()) | {"image": {"engines": [engine]}}))
        screen = clone.types(f"{program} --settings {path} --release {today} --yes")
        # The installation also has a hand-made role, `pipeline`, whose warning stays.
        assert screen.count(STEPS) == 2
        assert [actions for actions, _ in grants_of_jobs(clone)] == [["read", "propose"]]
        # The upgrade writes a newer job. It stays uncommitted, so the jobs below are those of 0.6.
        written = clone.types("git hash-object .github/workflows/plangate.yml")
        screen = clone.types(f"{program} --settings {path} --yes --raise-format")
        assert ["`pipeline`" in line for line in screen.splitlines() if STEPS in line] == [True]
        assert [actions for actions, _ in grants_of_jobs(clone)] == [["read", "plan-pull-request"], ["read", "report-push"]]
        assert clone.types("git hash-object .github/workflows/plangate.yml") == written

        pull = github.open(repository, "bob", "larger", {"app/main.tf": RESOURCE % "large"})
        done = run_on_github(clone, pull, f"{repository.subject}:pull_request", tmp_path / "preview")
        assert done.returncode == 0, f"{done.stderr}{clone.plangate('runs --workspace shop')}"
        comment_with(github, pull, "large")
        github.merge(pull, "bob")
        done = run_on_github(clone, pull, f"{repository.subject}:ref:refs/heads/main", tmp_path / "merge")
        assert done.returncode == 0, done.stdout + done.stderr
        assert "ci-shop-main-" in last_proposer(clone, "shop")
