"""The examples of findings and drift, from the corpus's recordings of the real AWS provider."""

import difflib
import json
import re

import pytest

from tests.corpus import rows
from tests.corpus.cases import WORKSPACES, Case
from tests.manual.examples import Examples
from tests.manual.pages import excerpt
from tests.manual.terminal import Terminal


@pytest.fixture(scope="module")
def plans():
    return rows.recorded()


def with_plan(plans, what, folder):
    """The case, and a terminal in a folder with its plan."""
    case, = (case for case in plans if case.what == what and case.label != "reverse")
    terminal = Terminal(folder)
    terminal.write({"plan.json": json.dumps(plans[case])})
    return case, terminal


def test_an_open_port_is_a_finding(plans, tmp_path):
    case, alice = with_plan(plans, "database on the internet", tmp_path)
    before = Case(case.workspace, "created", "first plan").text
    difference = "\n".join(difflib.unified_diff(before.splitlines(), case.text.splitlines(), n=6))
    with Examples("findings") as examples:
        examples.given("edit", "diff", re.search(r'^ resource .*?^ }', difference, re.S | re.M)[0])
        examples.console("guard", alice.run("plangate review plan.json"))


def test_a_change_by_hand_is_drift(plans, tmp_path):
    case, alice = with_plan(plans, "retention shortened by hand", tmp_path)
    with Examples("drift") as examples:
        examples.given("by-hand", "sh", f"aws {WORKSPACES[case.workspace]['by hand']}")
        examples.console("plan", excerpt(alice.run("plangate review plan.json"), "Changed outside", "  aws_cloudwatch_log_group", ".* 365 -> 7", "  MEDIUM"))
