"""The commits and updates of branches, for the fakes of GitHub and GitLab."""

import subprocess
from dataclasses import dataclass

from .git_repository import ENVIRONMENT, GitRepository


@dataclass(frozen=True)
class Commit:
    """A commit. The name of its author is a login."""

    id: str
    parents: list[str]
    author: str


@dataclass(frozen=True)
class BranchUpdate:
    """A push or a merge. `by` is a login."""

    branch: str
    before: str | None
    after: str
    by: str
    is_merge: bool


def log(git: GitRepository, revisions: str) -> list[Commit]:
    """The commits of a revision or range, newest first. Empty if git does not know it."""
    command = ["git", "log", "--format=%H:%P:%an", "--end-of-options", revisions, "--"]
    lines = subprocess.run(command, cwd=git.folder, env=ENVIRONMENT, capture_output=True, text=True, check=False).stdout.splitlines()
    return [Commit(commit, parents.split(), author) for commit, parents, author in (line.split(":", 2) for line in lines)]


def record_update(updates: list[BranchUpdate], branch: str, after: str, by: str, is_merge: bool = False) -> None:
    """Adds an update to a list that begins with the newest."""
    before = next((update.after for update in updates if update.branch == branch), None)
    updates.insert(0, BranchUpdate(branch, before, after, by, is_merge))
