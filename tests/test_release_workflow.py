"""What the release workflow waits for, publishes and installs."""

import re
import subprocess
import sys

import pytest
import yaml

from local.stack import ROOT

WORKFLOW = yaml.safe_load((ROOT / ".github/workflows/release.yml").read_text())
JOBS = WORKFLOW["jobs"]


def test_no_job_waits_for_a_mac():
    on_a_mac = {name for name, job in JOBS.items() if "macos" in f"{job['runs-on']} {job.get('strategy')}"}
    assert {JOBS[name]["env"]["TARGET"] for name in on_a_mac} == {"aarch64-apple-darwin"}
    assert {needed for job in JOBS.values() for needed in job.get("needs", [])} == JOBS.keys() - on_a_mac - {"files", "publish"}


def test_a_manual_start_builds_everything_and_publishes_nothing():
    # YAML 1.1 reads the key `on` as true.
    assert "workflow_dispatch" in WORKFLOW[True] and {name: job["if"] for name, job in JOBS.items() if "if" in job} == {
        "files": "github.event_name != 'push'", "publish": "github.event_name == 'push'"}
    assert JOBS["files"]["needs"] == ["linux"] and "needs" not in JOBS["linux"] and "test" in JOBS["publish"]["needs"]
    assert JOBS["files"]["steps"][:-1] == JOBS["publish"]["steps"][:-2]
    steps = [step for job in JOBS.values() for step in job["steps"]]
    assert [step.get("if") for step in steps if "make dist" in step.get("run", "")] == [None] * 4
    for_a_tag = [step for step in steps if re.search("GITHUB_REF_NAME|github.token|attest", str(step))]
    assert {step.get("if", "").split(" && ")[0] for step in for_a_tag} == {"github.event_name == 'push'"}


def test_make_dist_does_not_make_the_environment_of_the_tests():
    commands = subprocess.check_output(["make", "--dry-run", "dist"], cwd=ROOT, text=True)
    assert "deploy.dist" in commands and not re.search(r"\.venv|setup\.sh$", commands, re.MULTILINE)


def test_the_environment_of_make_dist_has_all_that_it_imports():
    listed = re.search(r"^DIST_PACKAGES := (.+)", (ROOT / "Makefile").read_text(), re.MULTILINE)[1].split()
    # Python refuses to import a module that is None.
    script = """import importlib.metadata, sys
for module, packages in importlib.metadata.packages_distributions().items():
    if not {*packages} & {*sys.argv} and module not in ("ci", "deploy"):
        sys.modules[module] = None
import deploy.dist"""
    subprocess.run([sys.executable, "-c", script, *listed], cwd=ROOT, check=True)
    with pytest.raises(subprocess.CalledProcessError):
        subprocess.run([sys.executable, "-c", script, *listed[1:]], cwd=ROOT, check=True)
