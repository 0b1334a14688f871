"""Which format of records an update lets the functions write, and where it can go back to."""

import pytest

from deploy import DeployError, record_format
from deploy.release import ROOT, Release

TEMPLATES = {
    "0.1": "Parameters: {GateName: {}}", "0.2": 'Parameters: {RecordFormat: {AllowedValues: ["1", "2"]}}',
    "0.3": 'Parameters: {RecordFormat: {AllowedValues: ["1", "2", "3"]}, OldestClient: {}}', "0.4": (ROOT / "infra/gate.yaml").read_text()}
FIRST = {"CodePrefix": "releases/other"}


def release(folder, name):
    (folder / "gate.yaml").write_text(TEMPLATES[name])
    (folder / "manifest.json").write_text("{}")
    return Release(folder, {"version": f"{name}.0"})


@pytest.mark.parametrize(("before", "kept", "client", "closed"), [
    (FIRST, "1", "0.1", "0.1, 0.2 and 0.3"), ({**FIRST, "RecordFormat": "1"}, "1", "0.1", "0.1, 0.2 and 0.3"),
    ({**FIRST, "RecordFormat": "2"}, "2", "0.2", "0.2 and 0.3"), ({**FIRST, "RecordFormat": "3"}, "3", "0.2", "0.3")])
def test_an_update_keeps_the_format_and_the_next_deployment_closes_the_way_back(tmp_path, before, kept, client, closed):
    new = release(tmp_path, "0.4")
    updated = record_format.parameters(before, new, keep=False)
    assert updated == {"RecordFormat": kept, "OldestClient": client} and not record_format.closes(before, updated)
    assert f"closes the way back to release {closed} " in record_format.next_steps(updated, new)[0]
    assert record_format.parameters({**updated, "CodePrefix": new.prefix}, new, keep=True) == updated
    raised = record_format.parameters({**updated, "CodePrefix": new.prefix}, new, keep=False)
    assert raised == {"RecordFormat": "4", "OldestClient": client}
    assert f"closes the way back to release {closed}." in record_format.closes(updated, raised)


def test_a_new_control_plane_has_the_newest_format(tmp_path):
    new = release(tmp_path, "0.4")
    chosen = record_format.parameters({}, new, keep=False)
    assert chosen == {"RecordFormat": "4", "OldestClient": "0.2"}
    assert not record_format.closes({}, chosen) and not record_format.next_steps(chosen, new)


@pytest.mark.parametrize(("name", "reads", "parameters"), [
    ("0.1", 1, {}), ("0.2", 2, {"RecordFormat": "2"}), ("0.3", 3, {"RecordFormat": "3", "OldestClient": "0.1"})])
def test_the_way_back_ends_at_the_format(tmp_path, name, reads, parameters):
    old, before = release(tmp_path, name), {**FIRST, "RecordFormat": str(reads), "OldestClient": "0.1"}
    record_format.require_readable(before, old)
    assert record_format.parameters(before, old, keep=False) == parameters
    with pytest.raises(DeployError, match=f"release {name} cannot read them"):
        record_format.require_readable({**before, "RecordFormat": str(reads + 1)}, old)
