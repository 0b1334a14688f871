"""The routes of the fake GitLab about the history of a branch: https://docs.gitlab.com/api/commits, .../api/events."""

from collections.abc import Callable, Mapping
from typing import Any

from .branch_history import BranchUpdate, log
from .git_repository import GitRepository

JSON = dict[str, Any]


def commits(git: GitRepository, revisions: str) -> list[JSON]:
    """The commits of a revision or range, newest first."""
    return [{"id": commit.id, "parent_ids": commit.parents, "author_name": commit.author} for commit in log(git, revisions)]


def directory(git: GitRepository, ref: str, path: str) -> list[JSON]:
    """The entries of a directory: https://docs.gitlab.com/api/repositories."""
    entries = git.directory(f"{ref}:{path}")
    return [{"id": sha, "name": name, "type": kind, "path": f"{path}/{name}".lstrip("/"), "mode": mode} for mode, kind, sha, name in entries]


def push_events(updates: list[BranchUpdate], user: Callable[[str], JSON]) -> list[JSON]:
    """A merge is a push event too."""
    return [{
        "action_name": "pushed to" if update.before else "pushed new", "author": user(update.by),
        "push_data": {"ref_type": "branch", "ref": update.branch, "commit_from": update.before, "commit_to": update.after},
    } for update in updates]


def last_commit(git: GitRepository, ref: str, user_ids: Mapping[str, int]) -> JSON:
    """The GraphQL response with the author of a commit."""
    login = log(git, ref)[0].author
    author = {"id": f"gid://gitlab/User/{user_ids[login]}", "username": login} if login in user_ids else None
    return {"data": {"project": {"repository": {"tree": {"lastCommit": {"author": author}}}}}}
