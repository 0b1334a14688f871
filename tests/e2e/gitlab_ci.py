"""Pipelines of GitLab, as gitlab-ci-local merges and runs them."""

import json
import subprocess
import tempfile

import yaml

from tests.programs import judge, with_judges

# What a team's pipeline has before plangate comes. None of its scripts would work in plangate's job.
TEAM = {
    "stages": ["validate", "plan", "apply"],
    "workflow": {"rules": [{"if": '$CI_PIPELINE_SOURCE == "merge_request_event"'}, {"if": "$CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH"}]},
    "default": {"tags": ["infrastructure"], "before_script": ["terraform-of-the-team init"], "after_script": ["echo AFTER-SCRIPT-OF-THE-TEAM"]},
    "fmt": {"stage": "validate", "script": ["terraform-of-the-team fmt"]},
    "apply": {"stage": "apply", "script": ["terraform-of-the-team apply"], "rules": [{"if": "$CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH"}]},
}
# The variables of the project, which win over those of a job.
TEAM_VARIABLES = {"AWS_ACCESS_KEY_ID": "AKIAOFTHETEAM0000000", "AWS_SECRET_ACCESS_KEY": "of-the-team", "AWS_REGION": "us-west-2", "AWS_PROFILE": "team",
                  "AWS_SHARED_CREDENTIALS_FILE": "/credentials-of-the-team"}


def gitlab_ci(checkout, *arguments, variables=None, environment=None):
    """Runs the program in a checkout. `variables` are those of GitLab and the project, and `environment` is that of the runner."""
    variables = {"GITLAB_CI": "true", "CI_PIPELINE_SOURCE": "push" if "CI_COMMIT_BRANCH" in (variables or {}) else "merge_request_event", **(variables or {})}
    with tempfile.TemporaryDirectory() as home:
        environment = {"PATH": "/usr/bin:/bin", "HOME": home, **(environment or {})}
        # Its state stays out of the files that the job uploads.
        command = [judge("gitlab-ci-local"), "--force-shell-executor", "--no-color", "--state-dir", "../.gitlab-ci-local", "--ignore-predefined-vars",
                   ",".join(variables), *arguments, *(f"--variable={name}={value}" for name, value in variables.items())]
        return subprocess.run(command, cwd=checkout, env=environment | {"PATH": with_judges(environment["PATH"])}, stdin=subprocess.DEVNULL,
                              capture_output=True, text=True, timeout=200, check=False)


def write_pipeline(checkout, *parts, files=None):
    """Writes `.gitlab-ci.yml` from these parts, and the other `files`. The program reads only files that git knows."""
    files = {".gitlab-ci.yml": yaml.safe_dump({key: value for part in parts for key, value in part.items()}, sort_keys=False), **(files or {})}
    for name, text in files.items():
        (checkout / name).parent.mkdir(parents=True, exist_ok=True)
        (checkout / name).write_text(text)
    for arguments in (["init", "--quiet"], ["add", "--", *files]):
        subprocess.run(["git", *arguments], cwd=checkout, check=True, capture_output=True)


def merged(checkout, **variables):
    """The jobs that run, with their defaults and includes."""
    listed, whole = (gitlab_ci(checkout, flag, variables=variables) for flag in ("--list-json", "--preview"))
    assert listed.returncode == whole.returncode == 0, listed.stderr + whole.stderr
    jobs = yaml.safe_load(whole.stdout)
    return {job["name"]: jobs[job["name"]] for job in json.loads(listed.stdout) if job["when"] != "never"}
