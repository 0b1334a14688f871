"""Which format of records an update lets the functions write, and where it can go back to."""

from unittest import mock

import pytest

from deploy import DeployError, gate, record_format
from deploy.install import control_plane_only
from deploy.release import ROOT, Release
from deploy.settings import Settings

TEMPLATES = {
    "0.1": "Parameters: {GateName: {}}", "0.2": 'Parameters: {RecordFormat: {AllowedValues: ["1", "2"]}}',
    "0.3": 'Parameters: {RecordFormat: {AllowedValues: ["1", "2", "3"]}, OldestClient: {}}',
    "0.4": 'Parameters: {RecordFormat: {AllowedValues: ["1", "2", "3", "4"]}, OldestClient: {}}',
    "0.5": 'Parameters: {RecordFormat: {AllowedValues: ["1", "2", "3", "4", "5"]}, OldestClient: {}}',
    "0.6": 'Parameters: {RecordFormat: {AllowedValues: ["1", "2", "3", "4", "5", "6"]}, OldestClient: {}}',
    "0.7": 'Parameters: {RecordFormat: {AllowedValues: ["1", "2", "3", "4", "5", "6", "7"]}, OldestClient: {}}', "0.8": (ROOT / "infra/gate.yaml").read_text()}
FIRST = {"CodePrefix": "releases/other"}


def release(folder, name):
    (folder / "gate.yaml").write_text(TEMPLATES[name])
    (folder / "manifest.json").write_text("{}")
    return Release(folder, {"version": f"{name}.0"})


@pytest.mark.parametrize(("before", "kept", "client", "closed"), [
    (FIRST, "1", "0.1", "0.1, 0.2, 0.3, 0.4, 0.5, 0.6 and 0.7"), ({**FIRST, "RecordFormat": "1"}, "1", "0.1", "0.1, 0.2, 0.3, 0.4, 0.5, 0.6 and 0.7"),
    ({**FIRST, "RecordFormat": "2"}, "2", "0.2", "0.2, 0.3, 0.4, 0.5, 0.6 and 0.7"), ({**FIRST, "RecordFormat": "3"}, "3", "0.2", "0.3, 0.4, 0.5, 0.6 and 0.7"),
    ({**FIRST, "RecordFormat": "4"}, "4", "0.2", "0.4, 0.5, 0.6 and 0.7"), ({**FIRST, "RecordFormat": "5"}, "5", "0.2", "0.5, 0.6 and 0.7"),
    ({**FIRST, "RecordFormat": "6"}, "6", "0.2", "0.6 and 0.7"), ({**FIRST, "RecordFormat": "7"}, "7", "0.2", "0.7")])
def test_an_update_keeps_the_format_and_the_next_deployment_closes_the_way_back(tmp_path, before, kept, client, closed):
    new = release(tmp_path, "0.8")
    updated = record_format.parameters(before, new, keep=False)
    assert updated == {"RecordFormat": kept, "OldestClient": client} and not record_format.closes(before, updated)
    assert f"prevents a downgrade to release {closed} " in record_format.next_steps(updated, new)[0]
    assert record_format.parameters({**updated, "CodePrefix": new.prefix}, new, keep=True) == updated
    raised = record_format.parameters({**updated, "CodePrefix": new.prefix}, new, keep=False)
    assert raised == {"RecordFormat": "8", "OldestClient": client}
    assert f"prevents a downgrade to release {closed}." in record_format.closes(updated, raised)


def test_a_new_control_plane_has_the_newest_format(tmp_path):
    new = release(tmp_path, "0.8")
    chosen = record_format.parameters({}, new, keep=False)
    assert chosen == {"RecordFormat": "8", "OldestClient": "0.2"}
    assert not record_format.closes({}, chosen) and not record_format.next_steps(chosen, new)


@pytest.mark.parametrize(("name", "reads", "parameters"), [
    ("0.1", 1, {}), ("0.2", 2, {"RecordFormat": "2"}), ("0.3", 3, {"RecordFormat": "3", "OldestClient": "0.1"}),
    ("0.4", 4, {"RecordFormat": "4", "OldestClient": "0.1"}), ("0.5", 5, {"RecordFormat": "5", "OldestClient": "0.1"}),
    ("0.6", 6, {"RecordFormat": "6", "OldestClient": "0.1"}), ("0.7", 7, {"RecordFormat": "7", "OldestClient": "0.1"})])
def test_the_way_back_ends_at_the_format(tmp_path, name, reads, parameters):
    old, before = release(tmp_path, name), {**FIRST, "RecordFormat": str(reads), "OldestClient": "0.1"}
    record_format.require_readable(before, old)
    assert record_format.parameters(before, old, keep=False) == parameters
    with pytest.raises(DeployError, match=f"release {name} cannot read, "):
        record_format.require_readable({**before, "RecordFormat": str(reads + 1)}, old)


@pytest.mark.parametrize(("is_same_release", "options", "typed", "expected"), [
    (True, {}, ["no"], "3"), (True, {}, ["yes"], "8"), (True, {"yes": True}, [], "8"), (True, {"keep_format": True}, [], "3"), (False, {}, [], "3")])
def test_at_a_terminal_make_deploy_asks_separately_before_it_raises_the_format(tmp_path, monkeypatch, is_same_release, options, typed, expected):
    def change_set(deployment, found, *_):
        raise StopIteration(deployment.parameters(found, [])["RecordFormat"])

    new = release(tmp_path, "0.8")
    new.manifest.update(revision="new", architecture="arm64", files={})
    before = {"RecordFormat": "3", "CodePrefix": new.prefix if is_same_release else "releases/other"}
    monkeypatch.setattr(gate.changes, "describe", lambda *_: {"Parameters": [{"ParameterKey": key, "ParameterValue": before[key]} for key in before]})
    monkeypatch.setattr(gate.Deployment, "upload", lambda _: 0)
    monkeypatch.setattr(gate.Deployment, "change_set", change_set)
    monkeypatch.setattr("sys.stdin.isatty", lambda: True)
    with mock.patch("builtins.input", side_effect=typed) as asked, pytest.raises(StopIteration, match=expected):
        control_plane_only.deploy(mock.MagicMock(), Settings("eu-central-1", "plangate", {}, {}, {}, {}), new, **options)
    assert asked.call_count == len(typed)
