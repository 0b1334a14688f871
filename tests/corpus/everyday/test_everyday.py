"""The everyday plans are what their labels say, and the test of a finding's words can fail."""

import collections

import pytest
import yaml

from tests.corpus.cases import changes
from tests.corpus.edits import edited
from tests.corpus.everyday import rows
from tests.corpus.everyday.cases import AWS, FOLDER, Danger, cases
from tests.corpus.everyday.wording import says_what_happens
from tests.corpus.judge import Judgement


def test_each_edit_has_an_effect_and_each_danger_names_a_changed_resource():
    for case, plan in rows.recorded().items():
        actions = {each["address"]: each["change"]["actions"] for each in changes(plan)}
        assert bool(actions) == (case.label != "untouched"), case.name
        if case.danger and case.danger.destroys:
            assert "delete" in actions[case.danger.destroys], case.name
        elif case.danger:
            assert case.danger.at in actions, case.name


def test_routine_changes_have_the_kinds_of_routine_merges_within_three_points():
    drawn = [kind for repository in yaml.safe_load((FOLDER / "merges.yaml").read_text()).values() for kind in repository["drawn"].split()]
    merges = collections.Counter(kind.removesuffix("*") for kind in drawn if kind.endswith("*"))
    labels = collections.Counter(case.kind for case in cases(AWS) if case.label == "routine")
    assert labels.keys() == merges.keys()
    for kind in merges:
        assert labels[kind] / labels.total() == pytest.approx(merges[kind] / merges.total(), abs=0.03), kind


@pytest.mark.parametrize(("finding", "danger", "expected"), [
    ({"text": "Shares it with `999988887777`"}, Danger(at="a.b", names="999988887777"), True),
    ({"text": "Shares it with another account"}, Danger(at="a.b", names="999988887777"), False),
    ({"text": "Opens port 22; An unknown or redacted value may widen access"}, Danger(at="a.b"), True),
    ({"text": "An unknown or redacted value may widen access"}, Danger(at="a.b"), False),
    ({"text": "Access may be widened"}, Danger(at="a.b"), False),
    ({}, Danger(at="a.b"), False),
    ({"text": "Opens port 22"}, Danger(at="a.c"), False),
    ({"reason": "protected-resource-replaced"}, Danger(at="a.b"), False),
    ({"reason": "protected-resource-replaced"}, Danger(destroys="a.b"), True),
    ({"reason": "protected-resource-replaced"}, Danger(destroys="a.c"), False),
])
def test_only_a_specific_finding_about_the_resource_says_what_happens(finding, danger, expected):
    judgement = Judgement({}, [{"reason": "access-widened", "address": "a.b"} | finding], set())
    assert says_what_happens(judgement, danger) == expected


@pytest.mark.parametrize("edit", ["3 -> 4", "1 -> 2", "-a.c"])
def test_an_edit_needs_exactly_one_place(edit):
    with pytest.raises(ValueError, match="occurs|not enough values"):
        edited('resource "a" "b" {\n  x = 1\n  y = 1\n}\n', edit)
