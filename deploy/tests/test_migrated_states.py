"""What `destroy` and `uninstall` do about a state that has no other copy, with and without a control plane. AWS and the CLI are a few answers."""

import hashlib
import io
import json
import pathlib
from unittest import mock

import botocore.exceptions
import pytest

from deploy import DeployError, destroy, leaving, migrated_states, onboard
from deploy.install import new_roots, removal
from deploy.journal import Journal
from deploy.settings import parse

ID, BUCKET = "ws-1", "plangate-ws-1-111122223333"
SETTINGS = parse({"region": "eu-central-1", "stack": "gate", "parameters": {}, "trial": True, "workspaces": {}})
CURRENT = json.dumps({"version": 4, "lineage": "a", "serial": 7}).encode()
RETIRED = {"status": "retired", "source": "s3://old/net.tfstate", "adopted": "sha256:0", "has_changes": True}
KNOWN = {"seen": {"state": {"lineage": "a", "serial": 7, "digest": f"sha256:{hashlib.sha256(CURRENT).hexdigest()}"}}}
DENIED = botocore.exceptions.ClientError({"Error": {"Code": "AccessDenied"}}, "GetItem")


def stack(**values):
    return {"StackName": "gate-ws-1", "StackStatus": "CREATE_COMPLETE",
            "Parameters": [{"ParameterKey": name, "ParameterValue": value} for name, value in values.items()],
            "Outputs": [{"OutputKey": name, "OutputValue": "https://api.example"} for name in ("ApiUrl", "MachinePlanOnlyArn", "MachineApplicableArn")]}


class Trial:
    """An installation with the workspace `net`."""

    def __init__(self, monkeypatch, capsys):
        self.capsys, self.has_stacks, self.responds, self.only_copy = capsys, True, True, True
        self.items, self.old, self.journal, self.deleted = {"MIGRATION": RETIRED, "KNOWN": KNOWN}, b'{"version": 9999}', {}, []
        self.resources = ["aws_vpc.main"]

        aws = mock.Mock(get_item=self.get_item, get_object=lambda **_: {"Body": io.BytesIO(self.old)})
        aws.get_paginator().paginate.side_effect = lambda: [{"Buckets": [] if BUCKET in self.deleted else [{"Name": BUCKET}]}]
        self.account = mock.Mock(client=lambda _: aws, number="111122223333")
        gate = stack(ArchiveDays="1", AdministratorRoleArn="role")
        for owner, name, value in [
                (Journal, "entries", property(lambda _: self.journal)), (Journal, "write", lambda _, entries: self.write(entries)),
                (removal.changes, "describe", lambda *_: gate if self.has_stacks else None),
                (onboard, "stacks", self.stacks), (destroy, "stacks", self.stacks), (onboard, "Administrator", lambda *_: mock.Mock(ask=self.ask)),
                (migrated_states.dist, "any_program", lambda: "plangate"), (leaving, "reading_steps", lambda *_: "aws s3api get-object"),
                (destroy.InFlight, "find", lambda *_: mock.Mock(runs=[])), (destroy.guardduty, "clear", mock.Mock()),
                (destroy, "kept", lambda _, name: [("", "AWS::DynamoDB::Table", "gate") if name == "gate" else ("", "AWS::S3::Bucket", BUCKET)]),
                (destroy, "delete", lambda *_: setattr(self, "has_stacks", False)),
                (removal, "_remove", lambda _, __, name: self.deleted.append(name) or True),
                (removal, "_outside_of_stacks", mock.Mock()), (removal, "_remove_bucket", mock.Mock())]:
            monkeypatch.setattr(owner, name, value)

    def write(self, entries):
        self.journal = {key: value for key, value in (self.journal | entries).items() if value is not None}

    def stacks(self, *_):
        return [({onboard.ID: ID, onboard.NAME: "net"}, stack())] if self.has_stacks else []

    def get_item(self, Key, **_):
        if self.items is None:
            raise DENIED
        return {"Item": {"body": {"S": json.dumps(self.items[Key["sk"]["S"]])}}} if Key["sk"]["S"] in self.items else {}

    def ask(self, *arguments, **_):
        if not self.responds:
            raise onboard.CommandFailed("no response", "")
        holder = {"migration": self.items.get("MIGRATION", {}), "only_copy": self.only_copy}
        listed = {"documents": [{"id": ID, "spec": {"name": "net"}}]}
        return {("workspace", "list"): listed, ("state", "list"): self.resources, ("state", "leave"): holder}[arguments[:2]]

    def run(self, command):
        """Whether the command has gone through, and all that it has said."""
        try:
            command(self.account, SETTINGS, "gate")
        except DeployError as error:
            return False, self.capsys.readouterr().out + str(error)
        return True, self.capsys.readouterr().out


@pytest.fixture
def trial(monkeypatch, capsys):
    return Trial(monkeypatch, capsys)


@pytest.mark.parametrize("command", [destroy.destroy, removal.uninstall])
@pytest.mark.parametrize(("status", "only_copy"), [("retired", True), ("left", True), ("left", False), ("adopted", False), (None, False)])
def test_a_control_plane_that_responds_decides(trial, command, status, only_copy):
    trial.items, trial.only_copy = {"MIGRATION": RETIRED | {"status": status}, "KNOWN": KNOWN} if status else {}, only_copy
    is_done, said = trial.run(command)
    assert (is_done, trial.has_stacks, "repo leave" in said) == (not only_copy, only_copy, only_copy)
    assert "--destroy" not in said, "migrated infrastructure is never to be destroyed"


def test_without_a_control_plane_destroy_goes_on_and_uninstall_waits_for_the_old_location(trial):
    trial.responds = False
    assert not trial.run(removal.uninstall)[0] and trial.has_stacks

    is_done, said = trial.run(destroy.destroy)
    assert is_done and "aws s3api get-object" in said and "delete-bucket" not in said

    backup, of_other = CURRENT.replace(b"7", b"6"), CURRENT.replace(b'"a"', b'"b"')
    for old in (trial.old, backup, of_other, b"", b"[1]"):
        trial.old = old
        is_done, said = trial.run(removal.uninstall)
        assert not is_done and not trial.deleted and "aws s3api get-object" in said

    trial.old = CURRENT.replace(b"7", b"8")
    assert trial.run(removal.uninstall)[0] and BUCKET in trial.deleted


@pytest.mark.parametrize(("migration", "old", "is_removed"), [
    ({}, b"", False), (RETIRED | {"status": "left", "replaceable": ["sha256:1"]}, b"", True),
    (RETIRED | {"status": "left", "awaits_export": True}, b"", False), (RETIRED | {"status": "verified"}, CURRENT, True),
    (RETIRED | {"status": "verified"}, CURRENT.replace(b"7", b"8"), False), (RETIRED | {"source": "consul:net"}, CURRENT, False)])
def test_the_record_decides_in_place_of_the_control_plane(trial, migration, old, is_removed):
    trial.responds, trial.items["MIGRATION"], trial.old = False, migration, old
    assert trial.run(removal.uninstall)[0] == is_removed == bool(trial.deleted)


APPLIED = {"status": "applied", "apply": {"state_after": KNOWN["seen"]["state"]}}
OWN = {"KNOWN": KNOWN, "APPLIES": {"applies": [{"run": "run-1"}]}, "RUN": APPLIED}


@pytest.mark.parametrize(("items", "resources", "is_removed"), [
    (OWN, ["aws_vpc.main"], False), (OWN, [], True), ({}, None, True), (OWN, None, False),
    (OWN | {"RUN": APPLIED | {"options": {"destroy": True}}}, None, True),
    (OWN | {"RUN": APPLIED | {"options": {"destroy": True, "target": ["aws_vpc.main"]}}}, [], False),
    (OWN | {"RUN": APPLIED | {"apply": {"state_after": {"serial": 6}}}}, [], False),
    (OWN | {"RUN": APPLIED | {"status": "failed"}}, [], False),
    ({"KNOWN": {"unsettled": "run-1"}}, [], False),
    (OWN | {"DOC": {"spec": {"backend": {"bucket": "old"}}}}, ["aws_vpc.main"], True),
    (OWN | {"MIGRATION": {"status": "left"}}, ["aws_vpc.main"], False),
    (OWN | {"MIGRATION": {"status": "left", "replaceable": [KNOWN["seen"]["state"]["digest"]]}}, ["aws_vpc.main"], True)])
def test_a_state_that_began_in_plangate_is_deleted_only_if_it_is_empty_or_elsewhere(trial, items, resources, is_removed):
    """Without `resources`, the control plane does not respond."""
    trial.items, trial.only_copy, trial.resources, trial.responds = items, False, resources, resources is not None
    assert trial.run(removal.uninstall)[0] == is_removed == (BUCKET in trial.deleted)


def test_such_a_state_is_deleted_once_it_is_downloaded(trial, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    trial.items, trial.only_copy = OWN, False
    assert "--workspace net --destroy" in trial.run(removal.uninstall)[1]
    is_done, said = trial.run(destroy.destroy)
    assert is_done and "aws s3api get-object" in said and "delete-bucket" not in said

    (tmp_path / f"{ID}.tfstate").write_bytes(CURRENT.replace(b"7", b"6"))
    is_done, said = trial.run(removal.uninstall)
    assert not is_done and not trial.deleted and "aws s3api get-object" in said
    (tmp_path / f"{ID}.tfstate").write_bytes(CURRENT)
    assert trial.run(removal.uninstall)[0] and BUCKET in trial.deleted


def test_a_record_that_cannot_be_read_keeps_the_state(trial):
    trial.responds, trial.items = False, None
    assert "aws s3api get-object" in trial.run(destroy.destroy)[1]
    assert not trial.run(removal.uninstall)[0] and not trial.deleted


def test_the_last_answer_of_the_control_plane_outlives_its_table(trial):
    trial.only_copy = False
    assert trial.run(destroy.destroy)[0]
    trial.items = None
    assert trial.run(removal.uninstall)[0] and BUCKET in trial.deleted


def test_an_upgrade_records_a_migration_that_has_no_item(trial):
    migrated_states.record(Journal(trial.account, "gate"), migrated_states.ask(mock.Mock(ask=trial.ask)))
    trial.responds, trial.items = False, {"KNOWN": KNOWN}
    assert not trial.run(removal.uninstall)[0]


def test_the_rule_is_that_of_the_control_plane():
    snapshot, = pathlib.Path(__file__).parents[2].glob("cli/src/migration/handover/snapshots/*the_records_of_an_only_copy.snap")
    records = [json.loads(line) for line in snapshot.read_text().splitlines() if line.startswith("[")]
    assert len(records) > 100
    for holds, record in records:
        assert migrated_states.may_be_only_copy(record) == (holds or record.get("status") == "adopted"), record


@pytest.mark.parametrize(("typed", "settings"), [(["yes"], {"starts_empty": True}), (["maybe", "N"], {"old_state": "unknown"}), ([""], {})])
def test_one_question_covers_the_root_modules_without_a_backend(monkeypatch, typed, settings):
    roots = [{"name": name, "without_state": name != "net"} for name in ("mail", "net", "queue", "answered", "not-installed")]
    names = new_roots.find(roots, {"mail": {}, "net": {}, "queue": {}, "answered": {"starts_empty": True}}, {})
    monkeypatch.setattr("builtins.input", mock.Mock(side_effect=typed))
    assert (names, new_roots.ask(names)) == (["mail", "queue"], settings)
