"""The routes of the fake GitHub about the history of a branch: https://docs.github.com/en/rest/commits/commits."""

from collections.abc import Callable, Mapping

from . import github_forms as forms
from .branch_history import log
from .github_data import JSON, Account, Repository


def commits(repository: Repository, revisions: str, accounts: Mapping[str, Account]) -> list[JSON]:
    """The commits of a revision or range, newest first."""
    name = repository.full_name
    return [{
        **forms.commit(name, commit.id),
        "author": accounts[commit.author].json if commit.author in accounts else None,
        "parents": [{"sha": parent, **forms.place(f"repos/{name}/commits/{parent}")} for parent in commit.parents],
    } for commit in log(repository.git, revisions)]


def pulls_with(repository: Repository, commit: str) -> list[JSON]:
    """The pull requests that have a commit, or were merged as it."""
    return [pull.simple for pull in repository.pulls.values() if commit == pull.merge_commit or any(push.commit == commit for push in pull.pushes)]


def activity(repository: Repository, ref: str, account: Callable[[str], Account]) -> list[JSON]:
    """The pushes and merges of a branch, oldest first."""
    return [{
        "id": number, **forms.node("PSH", number), "ref": ref, "timestamp": forms.LONG_AGO,
        "before": update.before or "0" * 40, "after": update.after, "actor": account(update.by).json,
        "activity_type": "pr_merge" if update.is_merge else "push" if update.before else "branch_creation",
    } for number, update in enumerate(reversed(repository.updates)) if f"refs/heads/{update.branch}" == ref]
