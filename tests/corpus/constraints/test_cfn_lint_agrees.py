"""cfn-lint is a second opinion on the constraints that it has too: its rule must fire on the bad values, and not on the good ones."""

import json
import pathlib
import re
from typing import Any

import pytest
import yaml
from cfnlint import api

Json = dict[str, Any]
# By constraint and side: the rules that fired.
Fired = dict[tuple[str, str], set[str]]

FOLDER = pathlib.Path(__file__).resolve().parent
LINES = FOLDER.parents[2] / "tests/plans/tests/plans/outages/breakage/constraints.txt"
CASES: dict[str, Json] = yaml.safe_load((FOLDER / "cfn_lint.yaml").read_text())
pytestmark = [pytest.mark.slow, pytest.mark.xdist_group("cfn-lint")]


def resources(case: Json, side: str, prefix: str) -> Json:
    own = {"Case": {"Type": case["type"], "Properties": case.get("values", {}) | case[side]}}
    return json.loads(json.dumps(own | case.get("others", {})).replace('"Case', f'"{prefix}'))


def lint(cases: dict[str, Json]) -> Fired:
    """cfn-lint starts slowly, so all cases share one template, with a number in each name."""
    sides = [(name, side) for name in cases for side in ("bad", "good")]
    template: Json = {}
    for number, (name, side) in enumerate(sides):
        template |= resources(cases[name], side, f"Case{number}")
    fired: Fired = {key: set() for key in sides}
    config = api.ManualArgs(regions=["eu-west-1"], include_checks=["I3510"], include_experimental=True)
    for match in api.lint(json.dumps({"Resources": template}, indent=1), config=config):
        number_in_name = re.match(r"Resources/Case(\d+)", "/".join(map(str, match.path)))
        assert number_in_name, match
        fired[sides[int(number_in_name[1])]].add(match.rule.id)
    return fired


@pytest.fixture(scope="module")
def fired() -> Fired:
    return lint(CASES)


@pytest.mark.parametrize("name", CASES)
def test_the_rule_fires_on_the_bad_values_only(name: str, fired: Fired) -> None:
    assert CASES[name]["rule"] in fired[name, "bad"]
    assert CASES[name]["rule"] not in fired[name, "good"]


def test_each_case_names_a_constraint() -> None:
    assert set(CASES) <= {line.split(" | ")[0] for line in LINES.read_text().splitlines()}
