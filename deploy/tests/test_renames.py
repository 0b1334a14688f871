"""Which workspace a new name in the settings means. tests/e2e/sandbox/test_play.py renames one that has a state."""

from types import SimpleNamespace
from unittest import mock

import pytest

from deploy import DeployError
from deploy.install import renames, workspaces
from deploy.install.workspaces import Workspace
from deploy.settings import parse

ENTRY = {"engine": {"name": "opentofu", "version": "1.12.6"}, "policy": "default", "parameters": {"ApplyPolicyArns": "narrow"}}


def settings_with(entries):
    return parse({"region": "eu-central-1", "stack": "gate", "parameters": {}, "workspaces": entries})


def ids_after(entries, typed=None, deployed=("payments",), called=None, listed=None, **document):
    """The id of each entry. `called` is the name in the document of `payments`."""
    settings, journal = settings_with(entries), SimpleNamespace(entries={} if listed is None else {renames.LISTED: listed})
    found = [each for each in workspaces.of_settings(settings) if each.name not in deployed]
    for name in deployed:
        told = settings.workspace(name) if name in entries else {"parameters": ENTRY["parameters"]}
        found.append(Workspace(name, told, f"id-of-{name}", {"spec": {"name": called if called and name == "payments" else name}, **document}, True))
        journal.entries[f"id-of-{name}"] = workspaces.recorded(settings, Workspace(name, ENTRY))
    with mock.patch("builtins.input", side_effect=typed or []) as asked:
        result = renames.apply(settings, journal, found, asks=typed is not None)
    assert asked.call_count == len(typed or [])
    return {each.name: each.identity for each in result if each.name in entries}


def test_a_stated_rename_keeps_the_id_and_its_line_can_stay():
    stated = {"billing": {**ENTRY, "renamed_from": "payments"}}
    assert ids_after(stated) == ids_after(stated, typed=[]) == {"billing": "id-of-payments"}
    assert ids_after(stated, deployed=["billing"]) == {"billing": "id-of-billing"}
    assert ids_after(stated, deployed=[]) == {"billing": ""}, "a new installation"


def test_a_name_that_leaves_while_another_appears_is_a_question_or_a_warning(capsys):
    entries = {"billing": dict(ENTRY), "shop": dict(ENTRY)}
    assert ids_after(entries) == {"billing": "", "shop": ""} and '"renamed_from": "payments"' in capsys.readouterr().out
    assert ids_after(entries, ["none"]) == ids_after(entries, [], listed=["other"]) == {"billing": "", "shop": ""}
    assert ids_after(entries, ["", "biling", "billing"]) == {"billing": "id-of-payments", "shop": ""}
    assert entries["billing"]["renamed_from"] == "payments"


def test_the_sample_and_the_workspaces_of_teams_have_not_left_the_file():
    assert ids_after({"billing": dict(ENTRY)}, [], deployed=["try-out"]) == ids_after({"billing": dict(ENTRY)}, [], profile={}) == {"billing": ""}


def test_a_document_that_was_renamed_first_is_recognized_only_if_it_gains_nothing():
    assert ids_after({"billing": dict(ENTRY)}, called="billing") == {"billing": "id-of-payments"}
    for more in ({"parameters": {"ApplyPolicyArns": "wide"}}, {"aws_roles": [{"apply_role": "wide"}]}):
        with pytest.raises(DeployError, match='add "renamed_from": "payments"'):
            ids_after({"billing": ENTRY | more}, called="billing")
    with pytest.raises(DeployError, match="is now called `billing`"):
        ids_after({"billing": dict(ENTRY), "payments": dict(ENTRY)}, called="billing")


@pytest.mark.parametrize(("entries", "deployed"), [
    ({"billing": "paymnets"}, ["payments"]), ({"billing": "payments", "payments": None}, ["payments"]),
    ({"billing": "payments", "shop": "payments"}, ["payments"]), ({"billing": "payments"}, ["payments", "billing"])])
def test_a_rename_that_cannot_be_meant_is_refused_before_anything_is_created(entries, deployed):
    with pytest.raises(DeployError, match="nothing was changed"):
        ids_after({name: ENTRY | ({"renamed_from": former} if former else {}) for name, former in entries.items()}, deployed=deployed)
