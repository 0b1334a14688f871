"""Counts the requests to GitHub over HTTP, with applies that end at different times. docs/reference/limits.md has the figures."""

import collections
import time

import pytest

from gate import gate_of_its_own, wait_until
from local.github import GitHub
from pull_requests import TeamRepository
from test_company import connect
from test_pull_requests import APPROVER, AUTHOR, GRANTS, REVIEWER, larger

pytestmark = pytest.mark.stack
ENVIRONMENTS = tuple(f"region{number}" for number in range(5))
RULES = {"apply": "after-merge", "propose_on_merge": True, "require": ["approved-review"]}


def count(github):
    """From now on, adds each request to the result."""
    counted, judge = collections.Counter(), github.server.answered

    def answered(request, answer):
        is_write = request.method != "GET" and not request.path.endswith(("/graphql", "/access_tokens"))
        counted.update(requests=1, counting=answer.status != 304, writes=is_write, reviews=request.path.endswith("/reviews"),
                       cached_comments=request.path.endswith("/comments") and answer.status == 304)
        judge(request, answer)

    github.server.answered = answered
    return counted


def settled(counted):
    """Takes the numbers once no request has come for a while."""
    before = None
    while before != counted:
        before = counted.copy()
        time.sleep(3)
    counted.clear()
    return before


def test_a_pull_request_for_five_workspaces_stays_within_its_requests(tmp_path):
    with GitHub(tmp_path / "github", "git.acme.com") as github, gate_of_its_own("requests", None, github, CondenseWidePullRequests="ALWAYS") as world:
        connect(world, github)
        shop = TeamRepository(world, github, "shop", tmp_path / "shop", GRANTS, rules=RULES, environments=ENVIRONMENTS)
        counted = count(github)
        change = shop.opens(AUTHOR, "larger", larger(2))
        shop.comment(change)
        github.review(change, REVIEWER)
        shop.merges_and_plans_once(AUTHOR, change)
        runs = [shop.newest(name, 2).wait("awaiting_approval") for name in ENVIRONMENTS]
        start, applies = settled(counted), []
        for run in runs:
            run.approve(APPROVER)
            run.wait("applied")
            shop.shows(change, run)
            applies.append(settled(counted))
        wait_until(lambda: shop.status(change) == "passed", "the overall status")
        assert list(github.checks(change)) == ["plangate"]

    print(f"until the first approval: {dict(start)}", *(f"an apply: {dict(each)}" for each in applies), sep="\n")
    assert all(each["reviews"] >= 1 for each in applies), "the check before an apply is fresh"
    assert sum(each["reviews"] for each in applies) < 2 * len(applies), "progress reads no reviews"
    assert start["cached_comments"] > 0, "later on, plangate edits its comment between any two readings"
    assert max(each["requests"] for each in applies) <= 35 and max(each["writes"] for each in applies) <= 6
