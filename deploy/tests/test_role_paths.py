"""The parameters that an upgrade keeps, and the roles of older workspaces that it replaces."""

import copy
import json
import pathlib
from types import SimpleNamespace
from typing import Any
from unittest import mock

import pytest

from deploy import DeployError, onboard
from deploy.account import Account
from deploy.gate import Deployment
from deploy.install import workspaces
from deploy.release import Release
from deploy.settings import Settings

INFRA = pathlib.Path(__file__).resolve().parents[2] / "infra"
ROLES = "arn:aws:iam::111122223333:role/plangate"
SHARED, OWN = f"{ROLES}/{{0}}/ws-0123456789abcdef-{{0}}", f"{ROLES}/{{0}}/gate/gate-ws-0123456789abcdef-{{0}}"
NEW_ROLES = {f"{phase.capitalize()}RoleArn": OWN.format(phase) for phase in ("plan", "apply")}


def stack(**parameters: str) -> dict[str, Any]:
    return {"StackStatus": "UPDATE_COMPLETE", "Parameters": [{"ParameterKey": name, "ParameterValue": value} for name, value in parameters.items()]}


def deployment(settings: dict[str, str]) -> Deployment:
    clients = {"sts": SimpleNamespace(get_caller_identity=lambda: {"Account": "111122223333", "Arn": "arn:aws:iam::111122223333:user/deployer"})}
    release = Release(INFRA, {"version": "1.0.0", "architecture": "arm64", "files": {}})
    account = Account(SimpleNamespace(region_name="eu-central-1"), 0, clients, secured={"gate-code-111122223333-eu-central-1"})
    return Deployment(account, Settings("eu-central-1", "gate", settings, {}, {}, {}), release)


@pytest.mark.parametrize(("before", "settings", "expected"), [
    (None, {}, "ENABLED"), (None, {"Console": "DISABLED"}, "DISABLED"), (stack(GateName="gate"), {}, "DISABLED"),
    (stack(GateName="gate"), {"Console": "ENABLED"}, "ENABLED"), (stack(Console="ENABLED"), {}, "ENABLED")])
def test_only_a_new_control_plane_gets_the_console_without_asking(
        monkeypatch: pytest.MonkeyPatch, before: dict[str, Any] | None, settings: dict[str, str], expected: str) -> None:
    monkeypatch.setattr(Release, "prefix", "releases/1")
    assert deployment(settings).parameters(before, set())["Console"] == expected


@pytest.mark.parametrize(("before", "expected"), [(None, "ENABLED"), (stack(Console="ENABLED"), "DISABLED"), (stack(ConsoleErrors="ENABLED"), "ENABLED")])
def test_an_upgrade_switches_on_neither_errors_nor_actions(monkeypatch, before, expected):
    monkeypatch.setattr(Release, "prefix", "releases/1")
    parameters = deployment({}).parameters(before, set())
    assert (parameters["ConsoleErrors"], parameters.get("ConsoleActions", "DISABLED")) == (expected, "DISABLED")


SLACK = {"SlackBotTokenParameter": "/slack/token"}


@pytest.mark.parametrize(("before", "settings", "expected"), [
    (None, SLACK, "ENABLED"), (None, {}, "DISABLED"), (None, {**SLACK, "Console": "DISABLED"}, "DISABLED"),
    (None, {**SLACK, "SlackReviewLinks": "DISABLED"}, "DISABLED"), (stack(Console="ENABLED"), SLACK, "DISABLED"),
    (stack(Console="ENABLED"), {**SLACK, "SlackReviewLinks": "ENABLED"}, "ENABLED"), (stack(SlackReviewLinks="ENABLED"), {}, "ENABLED")])
def test_only_a_new_installation_with_slack_gets_review_links_without_asking(monkeypatch, before, settings, expected):
    monkeypatch.setattr(Release, "prefix", "releases/1")
    assert deployment(settings).parameters(before, set())["SlackReviewLinks"] == expected


def test_every_workspace_gets_the_paths_of_its_own_control_plane() -> None:
    settings = Settings("eu-central-1", "gate", {}, {}, {}, {})
    assert [onboard.gate_name(settings, {"parameters": given}) for given in ({}, {"GateName": ""}, {"GateName": "gate"})] == ["gate"] * 3
    with pytest.raises(DeployError, match="`staging`"):
        onboard.gate_name(settings, {"parameters": {"GateName": "staging"}})


@pytest.mark.parametrize("told", [{"parameters": {}}, {"engine": {}, "policy": "strict"}])
def test_a_workspace_gets_its_new_roles_whether_the_settings_list_it_or_not(told, monkeypatch) -> None:
    monkeypatch.setattr(onboard, "complete", lambda *_: {})
    document = {"id": "ws-0123456789abcdef", "spec": {**told, "secrets": [], **{f"{phase}_role": SHARED.format(phase) for phase in ("plan", "apply")}}}
    administrator = mock.Mock(**{"ask.return_value": {"document": copy.deepcopy(document)}})
    outputs = NEW_ROLES | dict.fromkeys(("StateBucket", "StateKey", "SealedKeyArn"), "some")
    workspace = workspaces.Workspace("shop", told, document["id"], document, outputs=outputs)
    workspaces.register(mock.Mock(), Settings("eu-central-1", "gate", {}, {}, {}, {}), administrator, mock.Mock(entries={}), workspace)
    assert json.loads(administrator.ask.call_args.kwargs["stdin"])["spec"]["apply_role"] == OWN.format("apply")


@pytest.mark.parametrize(("known", "written"), [(SHARED, True), (OWN, False), (f"{ROLES}/{{0}}/ws-0123456789abcdef-mine", False)])
def test_the_document_gets_the_roles_that_replace_those_of_the_stack(known: str, written: bool) -> None:
    asked: list[str] = []
    administrator = SimpleNamespace(ask=lambda *_, stdin: asked.append(stdin))
    document = {"id": "ws-0123456789abcdef", "etag": "1", "spec": {f"{phase}_role": known.format(phase) for phase in ("plan", "apply")}}
    onboard.update_roles(administrator, document, NEW_ROLES)
    assert len(asked) == written and all(OWN.format("apply") in each for each in asked)


REFUSED = '{{"error": {{"reason": "{}", "message": "the reason and the next step", "details": null}}}}'


@pytest.mark.parametrize(("code", "printed", "profile", "expected"), [
    (0, "{}", None, "now saved in its settings"),
    (8, '{"committed": false, "change": "chg-0123456789abcdef"}', None, "plangate config accept chg-0123456789abcdef"),
    (3, REFUSED.format("distinct-approver-required"), None, "the reason and the next step"),
    (3, REFUSED.format("owned-elsewhere"), None, "the reason and the next step"),
    (3, REFUSED.format("invalid-document"), "standard", "to the workspace profile `standard`"),
    (3, REFUSED.format("unavailable"), None, None), (1, "", None, None)])
def test_onboarding_ends_normally_if_somebody_else_has_to_write_the_new_roles(
        tmp_path: pathlib.Path, capsys: pytest.CaptureFixture[str], code: int, printed: str, profile: str | None, expected: str | None) -> None:
    program = tmp_path / "plangate"
    program.write_text(f"#!/bin/sh\ncat >/dev/null\necho '{printed}'\necho failed >&2\nexit {code}\n")
    program.chmod(0o755)
    account = SimpleNamespace(caller={"Arn": "arn:aws:sts::111122223333:assumed-role/administrator/ana"}, region="eu-central-1")
    administrator = onboard.Administrator(account, "arn:aws:iam::111122223333:role/administrator", "https://plangate.invalid", program)
    spec, new = {f"{phase}_role": SHARED.format(phase) for phase in ("plan", "apply")}, NEW_ROLES
    document = {"id": "ws-0123456789abcdef", "etag": "1", "spec": spec, **({"profile": {"profile": profile, "set": {}}} if profile else {})}
    if expected is None:
        with pytest.raises(DeployError, match="failed"):
            onboard.update_roles(administrator, document, new)
        return
    onboard.update_roles(administrator, document, new)
    said = capsys.readouterr().out
    assert expected in said and all(arn in said for arn in new.values())


@pytest.mark.parametrize(("before", "expected"), [
    (None, "ALWAYS"), (stack(Console="ENABLED"), "DISABLED"), (stack(CondenseWidePullRequests="ENABLED"), "ENABLED")])
def test_only_a_new_installation_condenses_wide_pull_requests_unasked(monkeypatch, before, expected):
    monkeypatch.setattr(Release, "prefix", "releases/1")
    parameters = deployment({}).parameters(before, set())
    assert parameters["CondenseWidePullRequests"] == expected


@pytest.mark.parametrize(("before", "settings", "expected"), [
    (None, SLACK, "ENABLED"), (None, {}, "DISABLED"), (stack(Console="ENABLED", SlackReviewLinks="ENABLED"), SLACK, "DISABLED"),
    (stack(SlackReviewLinks="ENABLED"), {**SLACK, "SlackFailureLinks": "ENABLED"}, "ENABLED")])
def test_an_upgrade_opens_no_log_to_slack_without_asking(monkeypatch, before, settings, expected):
    monkeypatch.setattr(Release, "prefix", "releases/1")
    assert deployment(settings).parameters(before, set())["SlackFailureLinks"] == expected
