"""What the installer takes from `aws_roles` and `environment`."""

import argparse
import io
from typing import Any
from unittest import mock

import pytest

from deploy import DeployError, secret, stack_parameters
from deploy.settings import Settings

STACK = {"SecretPrefix": "/plangate/ws-1/", "ApplySecretPrefix": "/plangate/ws-1-apply/"}


def entry(account):
    return {"profile": str(account), "plan_role": f"arn:aws:iam::{account}:role/reader", "apply_role": f"arn:aws:iam::{account}:role/deploy"}


def test_the_roles_of_a_workspace_may_get_what_its_document_names():
    environment = [{"name": "A", "identity_token": "vault"}, {"name": "B", "identity_token_file": "api://azure"}, {"name": "C", "value": "c"}]
    roles = [entry(444455556666), {"profile": "own"}, {"profile": "dns", "plan_role": "arn:aws:iam::777788889999:role/a,b"}]
    assert stack_parameters.credentials({"aws_roles": roles, "environment": environment}) == {
        "MappedPlanRoleArns": "arn:aws:iam::444455556666:role/reader,arn:aws:iam::777788889999:role/a?b",
        "MappedApplyRoleArns": "arn:aws:iam::444455556666:role/deploy", "IdentityTokenAudiences": "api://azure,vault"}
    assert set(stack_parameters.credentials({}).values()) == {""}


def test_roles_in_more_accounts_than_a_parameter_holds_are_named_once():
    def long(account):
        return {field: value + "-of-the-platform" for field, value in entry(account).items()}

    found = stack_parameters.credentials({"aws_roles": [long(444455550000 + number) for number in range(100)]})
    assert found["MappedApplyRoleArns"] == "arn:aws:iam::*:role/deploy-of-the-platform"


def test_a_secret_for_applies_is_stored_apart_and_never_replaces_that_of_plans():
    reading, writing = (secret.environment_entry({}, STACK, "TOKEN", phase) for phase in ("plan", "apply"))
    assert (reading["parameter"], writing["parameter"]) == ("/plangate/ws-1/environment/TOKEN", "/plangate/ws-1-apply/environment/TOKEN")
    own = {**writing, "parameter": "/plangate/ws-1-apply/own"}
    assert secret.environment_entry({"environment": [reading, own]}, STACK, "TOKEN", "apply") == own
    for other, phase in ((reading, "both"), ({"name": "TOKEN", "parameter": "/plangate/ws-1/a"}, "apply"), ({"name": "TOKEN", "value": ""}, "both")):
        with pytest.raises(DeployError, match="conflicting entry"):
            secret.environment_entry({"environment": [other]}, STACK, "TOKEN", phase)
    with pytest.raises(DeployError, match="plangate-install"):
        secret.environment_entry({}, {"SecretPrefix": "/plangate/ws-1/"}, "TOKEN", "apply")


def stored_by(words: str, written: list[tuple[str, str, str]], monkeypatch: pytest.MonkeyPatch) -> Settings:
    """Runs `secret` with a value on standard input, for the workspaces `a`, `b`, and `c`, which has TOKEN as a literal value."""
    def ask(_kind: str, _verb: str, name: str) -> dict[str, Any]:
        return {"document": {"id": f"ws-{name}", "spec": {"name": name, "environment": [{"name": "TOKEN", "value": ""}] if name == "c" else []}}}

    def outputs(stack: Any) -> dict[str, str]:
        name = str(stack)[-4:]
        return {"ApiUrl": "", "SecretPrefix": f"/plangate/{name}/", "SealedKeyArn": f"key of {name}"}

    monkeypatch.setattr(secret, "onboard", mock.Mock(**{"Administrator.return_value.ask": ask}))
    monkeypatch.setattr(secret, "changes", mock.MagicMock(outputs=outputs, describe=lambda _client, name: name))
    monkeypatch.setattr(secret, "Account", mock.Mock())
    monkeypatch.setattr(secret, "dist", mock.Mock())
    monkeypatch.setattr(secret, "store", lambda _account, *rest: written.append(rest))
    monkeypatch.setattr("sys.stdin", io.TextIOWrapper(io.BytesIO(b"open-sesame\n")))

    parser, settings = argparse.ArgumentParser(), Settings("eu-central-1", "plangate", {}, {}, {}, {})
    settings.workspaces.update(a={}, b={})
    secret.add_arguments(parser)
    secret.store_variable(settings, parser.parse_args(words.split()), lambda: None)
    return settings


@pytest.mark.parametrize(("words", "names", "parameter", "field"), [
    ("a token", "a", "token", "secrets"), ("a b a token", "ab", "token", "secrets"),
    ("a --phase plan TOKEN", "a", "environment/TOKEN", "environment"), ("a b TOKEN --phase plan", "ab", "environment/TOKEN", "environment")])
def test_one_value_reaches_each_workspace_under_its_own_key(words: str, names: str, parameter: str, field: str, monkeypatch: pytest.MonkeyPatch) -> None:
    written: list[tuple[str, str, str]] = []
    settings = stored_by(words, written, monkeypatch)
    assert written == [(f"/plangate/ws-{name}/{parameter}", "open-sesame", f"key of ws-{name}") for name in names]
    assert [name for name, workspace in settings.workspaces.items() if len(workspace.get(field, [])) == 1] == list(names)


@pytest.mark.parametrize("words", ["a c TOKEN", "a c TOKEN --phase both"])
def test_nothing_is_stored_if_one_workspace_cannot_take_the_secret(words: str, monkeypatch: pytest.MonkeyPatch) -> None:
    written: list[tuple[str, str, str]] = []
    with pytest.raises(DeployError, match="`c`"):
        stored_by(words, written, monkeypatch)
    assert not written
