"""The plugin of pytest that holds everything a test exchanges with the stand-ins of GitHub and Slack against their makers' descriptions.

The stand-ins and plangate have the same authors, so they could share a mistake.
"""

import collections
from collections.abc import Generator

import pytest

from local import traffic

_unjudged: collections.deque[traffic.Message] = collections.deque()


def objections(message: traffic.Message) -> list[str]:
    """What is wrong with a message."""
    # Most processes of pytest need neither judge.
    if isinstance(message, traffic.SlackCall):
        from . import slack
        return slack.of_call(message)
    from . import github
    return github.of_call(message) if isinstance(message, traffic.GitHubCall) else github.of_webhook(message)


def judge() -> None:
    """Fails if a message since the last time is wrong."""
    found: list[str] = []
    while _unjudged:
        found += objections(_unjudged.popleft())
    if found:
        pytest.fail("\n".join(["GitHub or Slack describe this otherwise:", *dict.fromkeys(found)]), pytrace=False)


def pytest_configure() -> None:
    traffic.observers.append(_unjudged.append)


@pytest.hookimpl(wrapper=True)
def pytest_runtest_teardown() -> Generator[None]:
    yield
    judge()
