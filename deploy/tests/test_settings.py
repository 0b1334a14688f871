"""The settings of a gate: read strictly, so that a slip of the pen is told and not deployed."""

import json

import pytest

from deploy import DeployError, settings, stack_parameters
from deploy.release import ROOT
from tests.test_schemas import mutations

GOOD = json.loads((ROOT / "deploy/example.json").read_text())


def changed(*path, value):
    told = json.loads(json.dumps(GOOD))
    place = told
    for name in path[:-1]:
        place = place[name]
    place[path[-1]] = value
    return told


def test_the_example_is_read_as_it_stands():
    found = settings.load(ROOT / "deploy/example.json")
    assert found.stack == "plangate" and found.workspace("payments")["policy"] == "default"
    assert found.gate_tags == {"team": "platform", "plangate:gate": "plangate"}
    with pytest.raises(DeployError, match="has no workspace `paymnets`.*payments"):
        found.workspace("paymnets")


@pytest.mark.parametrize(("told", "reason"), [
    (changed("paramters", value={}), "unknown fields: paramters"),
    (changed("stack", value="Plangate"), "`stack`"),
    (changed("stack", value="plangate-production"), "`stack`"),
    (changed("region", value="Frankfurt"), "not a valid AWS region"),
    (changed("parameters", "CodePrefix", value="mine"), "CodePrefix.* is set by the installer"),
    (changed("parameters", "LogRetentionDays", value=365), "LogRetentionDays.*a string"),
    (changed("tags", "plangate-workspace", value="ws-1"), "is reserved"),
    (changed("image", "engines", 0, "name", value="pulumi"), "opentofu"),
    (changed("workspaces", "payments", "approvers", value={"required": 1}), "`people` is missing"),
    (changed("workspaces", "payments", "approvers", value={"people": {"ana": "ssh-ed25519 AAAA"}}), "`ana` needs a list of SSH public keys"),
    (changed("image", "engines", 0, "sha256", value="0" * 63), "SHA-256"),
    (changed("image", "engines", 0, "url", value="x"), "unknown fields: url"),
    (changed("image", "programs", value=[{"path": "/bin/../plangate/runner", "file": "sh", "sha256": "0" * 64}]), "such as /bin/sh"),
    (changed("image", "programs", value=[{"path": "/bin/sh", "file": "sh", "sha256": "0" * 64}] * 2), "two programs have the path /bin/sh"),
    (changed("workspaces", "payments", "polcy", value="x"), "payments: unknown fields: polcy"),
    (changed("workspaces", "payments", "engine", value={"name": "opentofu"}), "`version` is missing"),
    (changed("workspaces", "payments", "secrets", value=[{"variable": "a"}]), "`parameter` is missing"),
    (changed("workspaces", "payments", "reads", value=[{"workspace": "network"}]), "`network` in `reads` or `output_readers` is not another workspace"),
    (changed("workspaces", "payments", "output_readers", value=["payments"]), "`payments` in `reads` or `output_readers` is not another workspace"),
    (changed("workspaces", "payments", "engine_workspace", value="*"), "`engine_workspace` must consist of up to 90"),
    (changed("workspaces", "payments", "reviewer", "sets", value=["release"]), "`release` is not a known rule set"),
    (changed("workspaces", "payments", "plan_role", value="arn"), "`plan_role` is set by the installer"),
    (changed("workspaces", "payments", "drift_hours", value="24"), "`drift_hours` has the wrong type"),
    (changed("workspaces", "payments", "polcy", value=None), "payments: unknown fields: polcy"),
    (changed("workspaces", "payments", "beside", value={"bucket": "states", "key": "*", "region": "us-west-2"}), "beside: `key` must specify one object"),
    (changed("workspace_defaults", value={"drift_hour": 24}), "workspace_defaults: unknown fields: drift_hour"),
    (changed("stack", value="plangate\n"), "`stack`"),
    (changed("people", value={"Bob": {"actions": ["read"]}}), "`Bob` must consist of lowercase"),
    (changed("people", value={"bob": {"actions": []}}), "`actions` must be a list of actions"),
    (changed("people", value={"bob": {"actions": ["read"], "github": "../orgs/acme"}}), "`github` must be a login"),
    (changed("people", value={"bob": {"actions": ["read"], "github": {"login": "bob"}}}), "`id` is missing"),
    (changed("repositories", value={"acme": {}}), "`acme` must be a host and a path"),
    (changed("repositories", value={"github.com/acme/shop": {"subject": "repo:acme/*"}}), "without wildcards"),
    (changed("repositories", value={"github.com/acme/shop": {"subject": "repo:acme@1/other@2"}}), "names another repository"),
    (changed("workspace_defaults", value={"renamed_from": "shop"}), "unknown fields: renamed_from"),
    ([], "must be a JSON object"),
])
def test_what_is_not_as_it_must_be_is_named(told, reason):
    with pytest.raises(DeployError, match=reason):
        settings.parse(told)


@pytest.mark.parametrize(("text", "reason"), [
    (b"{", "not valid JSON"), (b'{"region": "a", "region": "b"}', "duplicate key"), (b" " * (settings.LIMIT + 1), "is larger than"), (None, "to create the settings file"),
], ids=["broken", "twice", "large", "missing"])
def test_a_file_that_cannot_be_read_is_told(tmp_path, text, reason):
    if text is not None:
        (tmp_path / "deploy.json").write_bytes(text)
    with pytest.raises(DeployError, match=reason):
        settings.load(tmp_path / "deploy.json")


def test_the_line_for_editors_stays_in_the_file(tmp_path):
    settings.save(settings.parse({**GOOD, "$schema": "./deploy.v1.json"}), tmp_path / "deploy.json")
    assert settings.read(tmp_path / "deploy.json") == {"$schema": "./deploy.v1.json", **GOOD}


@pytest.mark.slow
def test_any_wrong_value_gets_a_message_of_ours():
    example, = json.loads((ROOT / "docs/schemas/examples/deploy.v1.json").read_text())
    settings.parse(example)
    refused = 0
    for _, _, told in mutations(example):
        try:
            settings.parse(told)
        except DeployError:
            refused += 1
    assert refused > 500


def test_the_key_of_a_state_follows_the_document_and_is_no_pattern():
    told = {"engine_workspace": "test"}
    assert stack_parameters.state_key({}, told) == {"StateKey": "state/test/terraform.tfstate"}
    assert stack_parameters.state_key({"state": {"key": "state/live/terraform.tfstate"}}, told) == {"StateKey": "state/live/terraform.tfstate"}
    assert all(stack_parameters.state_key({"state": {"key": key}}, told) == {} for key in ("state/*", "artifacts/plan"))


@pytest.mark.parametrize(("own", "deployed", "told", "inherited", "warned"), [
    ("wide", None, {}, "wide", False), ("wide", "wide", {}, "wide", False), ("wide", "former", {}, "wide", False), ("wide", "", {}, None, True),
    ("wide", None, {"PermissionsBoundaryArn": ""}, None, False), ("wide", "", {"PermissionsBoundaryArn": ""}, None, False), ("", "", {}, None, False)])
def test_only_a_new_workspace_begins_to_inherit_the_boundary(capsys, own, deployed, told, inherited, warned):
    stack = None if deployed is None else {"Parameters": [{"ParameterKey": "PermissionsBoundaryArn", "ParameterValue": deployed}]}
    found = stack_parameters.boundary("shop", {"PermissionsBoundaryArn": own}, stack, {"parameters": told})
    assert found.get("PermissionsBoundaryArn") == inherited
    assert ("`shop` have no permissions boundary" in capsys.readouterr().out) == warned
