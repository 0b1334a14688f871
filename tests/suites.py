"""The plugin of pytest that sorts tests into suites by their cost, and that lets no skipped test pass unseen.

A test that needs a laptop stack has the mark `stack`. `make test` runs those of them that are a `story`, and the groups of groups.py the rest.
"""

import contextlib
import os
from collections.abc import Generator, Iterator
from unittest import mock

import pytest

from local.stack import Stack

# A test that uses one of these gets the mark by itself.
FIXTURES_WITH_A_STACK = {"campaign", "gate", "laptop", "life", "newcomer", "stack", "world"}
# The beginnings of the reasons for which a test may be skipped in `.ci/run`.
EXPECTED_SKIPS = ("this machine's engine is a script or needs libraries", "this kernel lets only root mount", "the optional compiler cache")


def pytest_itemcollected(item: pytest.Item) -> None:
    if FIXTURES_WITH_A_STACK.intersection(getattr(item, "fixturenames", ())):
        item.add_marker(pytest.mark.stack)


@contextlib.contextmanager
def stacks_only_with_the_mark(item: pytest.Item) -> Iterator[None]:
    """Keeps the quick suite quick: within this block, a test without the mark cannot start a stack."""
    if item.get_closest_marker("stack"):
        yield
        return
    with mock.patch.object(Stack, "start", side_effect=AssertionError("a test that starts a stack needs `@pytest.mark.stack`")):
        yield


@pytest.hookimpl(wrapper=True)
def pytest_runtest_protocol(item: pytest.Item) -> Generator[None, object, object]:
    with stacks_only_with_the_mark(item):
        return (yield)


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport() -> Generator[None, pytest.TestReport, pytest.TestReport]:
    report = yield
    refuse_skip(report)
    return report


@pytest.hookimpl(wrapper=True)
def pytest_make_collect_report() -> Generator[None, pytest.CollectReport, pytest.CollectReport]:
    report = yield
    refuse_skip(report)
    return report


def refuse_skip(report: pytest.TestReport | pytest.CollectReport) -> None:
    """With NO_SKIPS=1, makes a failure of a skip that is not expected."""
    if os.environ.get("NO_SKIPS") != "1" or not report.skipped or not isinstance(report.longrepr, tuple):
        return
    reason = report.longrepr[2].removeprefix("Skipped: ")
    if not reason.startswith(EXPECTED_SKIPS):
        report.outcome = "failed"
        report.longrepr = f"skipped, but nothing may be left out here: {reason}"
