"""Jobs of GitHub Actions and GitLab CI on the stand-ins: the checkout and the variables that a job gets."""

import json
import pathlib
import subprocess
from dataclasses import dataclass

from .git_repository import ENVIRONMENT, MAIN, GitRepository
from .github_data import JSON, PullRequest, Repository
from .gitlab_api import MergeRequest


@dataclass(frozen=True)
class Job:
    """A job: the folder with its checkout, and its variables."""

    checkout: pathlib.Path
    variables: dict[str, str]


def on_github(pull: PullRequest, folder: pathlib.Path) -> Job:
    """The job that GitHub Actions starts for the newest commit of a pull request, or after its merge for the target branch."""
    repository = pull.repository
    if pull.merge_commit:
        before = pull.batch_base or repository.git.parents(pull.merge_commit)[0]
        return on_github_push(repository, pull.base, before, pull.merge_commit, pull.merged_by.login if pull.merged_by else "", folder)
    # GitHub checks out the merge on trial.
    reference = f"refs/pull/{pull.number}/merge"
    return _github_job(repository, reference, repository.git.resolve(reference), {"number": pull.number, "pull_request": pull.json}, folder)


def on_github_push(repository: Repository, branch: str, before: str, commit: str, by: str, folder: pathlib.Path) -> Job:
    """The job for a branch that has moved from the commit `before`."""
    event = {"before": before, "head_commit": {"id": commit, "message": repository.git.message(commit), "author": {"name": by}}}
    return _github_job(repository, f"refs/heads/{branch}", commit, event, folder)


def _github_job(repository: Repository, reference: str, commit: str, event: JSON, folder: pathlib.Path) -> Job:
    checkout = _check_out(repository.git, commit, f"{repository.url}.git", folder)
    (folder / "event.json").write_text(json.dumps({**event, "repository": {"default_branch": MAIN}}))
    return Job(checkout, {
        "GITHUB_ACTIONS": "true", "GITHUB_EVENT_PATH": str(folder / "event.json"), "GITHUB_REF": reference, "GITHUB_SHA": commit,
        "GITHUB_REPOSITORY": repository.full_name, "GITHUB_SERVER_URL": f"https://{repository.host}", "GITHUB_WORKSPACE": str(checkout)})


def on_gitlab(merge_request: MergeRequest, folder: pathlib.Path) -> Job:
    """The job that GitLab CI starts for the newest commit of a merge request, or after its merge for the target branch."""
    project, commit = merge_request.project, merge_request.merge_commit or merge_request.head
    checkout = _check_out(project.git, commit, f"{project.url}.git", folder)
    variables = {"GITLAB_CI": "true", "CI_PROJECT_URL": project.url, "CI_PROJECT_DIR": str(checkout), "CI_COMMIT_SHA": commit, "CI_DEFAULT_BRANCH": MAIN,
                 "CI_COMMIT_MESSAGE": project.git.message(commit), "CI_COMMIT_AUTHOR": f"{merge_request.author.username} <mail@example.com>"}
    if merge_request.merge_commit:
        return Job(checkout, {**variables, "CI_COMMIT_BRANCH": MAIN, "CI_COMMIT_BEFORE_SHA": project.git.parents(commit)[0]})
    return Job(checkout, {
        **variables, "CI_MERGE_REQUEST_IID": str(merge_request.iid), "CI_MERGE_REQUEST_TITLE": merge_request.title,
        "CI_MERGE_REQUEST_PROJECT_URL": project.url, "CI_MERGE_REQUEST_SOURCE_BRANCH_NAME": merge_request.branch,
        "CI_MERGE_REQUEST_TARGET_BRANCH_NAME": MAIN})


def _check_out(repository: GitRepository, commit: str, address: str, folder: pathlib.Path) -> pathlib.Path:
    """Checks out a commit with the whole history, as the job of the manual does."""
    checkout = folder / "checkout"
    checkout.mkdir(parents=True)
    for arguments in (["init", "--quiet"], ["remote", "add", "origin", address],
                      ["fetch", "--quiet", str(repository.folder), "+refs/heads/*:refs/remotes/origin/*", commit], ["checkout", "--quiet", "--detach", commit]):
        subprocess.run(["git", *arguments], cwd=checkout, env=ENVIRONMENT, check=True, capture_output=True)
    return checkout
