"""A finding names the cause of changes that teams had to revert or fix, and their harmless twins have none like it."""

import pytest
import yaml

from tests.corpus.reverts.cases import FOLDER, HALVES, judged, recorded

NAMED = yaml.safe_load((FOLDER / "named.yaml").read_text())
ALARMING = {"access-missing", "reference-broken", "rules-conflict", "setting-invalid"}
pytestmark = pytest.mark.slow


def places(command, case, change):
    result = judged(command, case, change)
    return {(one["reason"], one.get("address")) for one in (result["findings"] if command == "guard" else result["plans"][0]["records"])}


@pytest.mark.parametrize("command", ["review", "guard"])
@pytest.mark.parametrize("half", HALVES)
def test_the_change_has_its_finding_and_the_twin_has_not(half, command):
    wrong = []
    for name, case in recorded(half).items():
        twin = places(command, case, "twin")
        wrong += [f"{name}: its twin has {reason}" for reason, _ in twin if reason in ALARMING]
        if (reason := NAMED[half].get(name)) and (command == "guard" or name not in NAMED["only_in_a_run"]):
            wrong += [name] * (places(command, case, "edits") - twin).isdisjoint((reason, address) for address in case["about"])
    assert wrong == [] and NAMED[half].keys() <= recorded(half).keys()
