"""What `plangate-install uninstall` refuses and advises. The CLI is a few answers."""

from unittest import mock

import pytest

from deploy import DeployError, onboard, workspace_fields
from deploy.install import removal
from deploy.settings import parse

GATE = {"Parameters": [{"ParameterKey": name, "ParameterValue": value} for name, value in (("ArchiveDays", "1"), ("AdministratorRoleArn", "role"))],
        "Outputs": [{"OutputKey": "ApiUrl", "OutputValue": "https://api.example"}]}


@pytest.fixture
def uninstalls(monkeypatch, capsys):
    """Returns whether the deletion has begun, and all that was said."""
    def run(holder, **told):
        def ask(*arguments, **_):
            if holder is None:
                raise onboard.CommandFailed("no response", "")
            listed = {"documents": [{"id": "ws-1", "spec": {"name": "net"}}]}
            return {("workspace", "list"): listed, ("state", "list"): ["aws_vpc.main"], ("state", "leave"): holder}[arguments[:2]]

        monkeypatch.setattr(removal.changes, "describe", lambda *_: GATE)
        monkeypatch.setattr(removal.dist, "any_program", lambda: "plangate")
        monkeypatch.setattr(removal.onboard, "Administrator", lambda *_: mock.Mock(ask=ask))
        monkeypatch.setattr(removal.destroy, "destroy", destroy := mock.Mock(side_effect=DeployError("the test ends here")))
        workspaces = {"net": {"engine": {"name": "opentofu", "version": "1.11.5"}, "policy": "default", **told}}
        settings = parse({"region": "eu-central-1", "stack": "gate", "parameters": {}, "trial": True, "workspaces": workspaces})
        with pytest.raises(DeployError) as raised:
            removal.uninstall(mock.Mock(), settings, "gate")
        return destroy.called, capsys.readouterr().out + str(raised.value)

    return run


@pytest.mark.parametrize(("status", "only_copy", "advice"), [
    ("retired", True, ["repo leave"]), ("left", True, ["repo leave"]), ("left", False, []), ("adopted", False, []), (None, False, ["--destroy"])])
def test_the_only_copy_is_kept_and_migrated_infrastructure_is_never_to_be_destroyed(uninstalls, status, only_copy, advice):
    has_begun, said = uninstalls({"migration": {"status": status} if status else {}, "only_copy": only_copy})
    assert has_begun != only_copy and [each for each in ("repo leave", "--destroy") if each in said] == advice


@pytest.mark.parametrize(("told", "is_removed"), [
    ({}, True), ({"beside": {"bucket": "b", "key": "k", "region": "eu-central-1"}}, True), ({"beside": None}, False), ({"old_state": "s3://b/k"}, False),
    ({"parameters": {"AdoptPrincipalArns": "arn"}}, False)])
def test_a_control_plane_that_does_not_respond_is_removed_only_without_a_migration(uninstalls, told, is_removed):
    assert uninstalls(None, **told)[0] == is_removed


def test_an_older_record_format_gets_the_workspace_without_its_old_state():
    told = {"policy": "default", "old_state": "s3://b/k"}
    assert [workspace_fields.in_format(told, number) for number in (6, 7)] == [{"policy": "default"}, told]
