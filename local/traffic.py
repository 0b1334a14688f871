"""What the stand-ins of GitHub and Slack are asked, answer and send, for whoever wants to judge it (tests/judges)."""

from collections.abc import Callable
from dataclasses import dataclass
from typing import Any


@dataclass(frozen=True)
class GitHubCall:
    """A request to GitHub's API, and the answer."""

    method: str
    path: str
    query: dict[str, str]
    body: Any
    status: int
    answer: bytes


@dataclass(frozen=True)
class GitHubWebhook:
    """A webhook, also one that is lost."""

    headers: dict[str, str]
    body: bytes


@dataclass(frozen=True)
class SlackCall:
    """A call of Slack's Web API that was taken."""

    method: str
    arguments: dict[str, Any]


Message = GitHubCall | GitHubWebhook | SlackCall
observers: list[Callable[[Message], None]] = []


def tell(message: Message) -> None:
    """Tells all observers."""
    for observer in observers:
        observer(message)
