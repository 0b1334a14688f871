"""`deploy.json` describes a workspace alone, and leaves alone what it omits."""

import json
import types

import pytest

from deploy import DeployError, beside, onboard, settings, stack_parameters, workspace_fields
from deploy.install import workspaces
from deploy.release import ROOT

ID = "ws-0123456789abcdef"
ENGINE = {"name": "opentofu", "version": "1.12.6"}
OUTPUTS = dict.fromkeys(("StateBucket", "StateKey", "PlanRoleArn", "ApplyRoleArn", "SealedKeyArn", "SecretPrefix"), "of the stack")
MAY_MERGE, ON_MERGE = {"reviewer_may_merge": True, "reviewer_may_merge_bots": True}, {"apply": "on-merge"}
NEW_RULES, AFTER_MERGE_RULES = ON_MERGE | MAY_MERGE, {"propose_on_merge": True} | MAY_MERGE
SCHEMA = json.loads((ROOT / "docs/schemas/workspace.v1.json").read_text())


def parse(own, **defaults):
    return settings.parse({"region": "eu-central-1", "stack": "plangate", "parameters": {},
                           "workspace_defaults": {"engine": ENGINE, "policy": "default", **defaults}, "workspaces": {"shop": own}})


def test_every_field_of_the_schema_is_accepted_or_set_by_the_installer():
    assert {*workspace_fields.FIELDS, *workspace_fields.DERIVED} == set(SCHEMA["properties"])
    for example in json.loads((ROOT / "docs/schemas/examples/workspace.v1.json").read_text()):
        given = {field: value for field, value in example.items() if field not in (*workspace_fields.DERIVED, "secrets") and value is not None}
        spec = onboard.document(ID, "shop", parse(given).workspace("shop"), OUTPUTS, "eu-central-1")["spec"]
        assert given.items() <= spec.items()


def test_a_workspace_inherits_the_defaults_and_the_file_keeps_them_apart(tmp_path):
    own = {"drift_hours": None, "variables": {"size": 2}, "parameters": {"ApplyPolicyArns": "own"}, "var_files": ["own.tfvars"]}
    told = parse(own, drift_hours=24, plan_minutes=30, variables={"size": 1, "team": "shop"}, var_files=["all.tfvars"],
                 parameters={"PlanPolicyArns": "all", "ApplyPolicyArns": "all"})
    assert told.workspace("shop") == {
        "engine": ENGINE, "policy": "default", "drift_hours": None, "plan_minutes": 30, "variables": {"size": 2, "team": "shop"},
        "var_files": ["own.tfvars"], "parameters": {"PlanPolicyArns": "all", "ApplyPolicyArns": "own"}}

    settings.save(told, tmp_path / "deploy.json")
    assert settings.read(tmp_path / "deploy.json")["workspaces"] == {"shop": own} and settings.load(tmp_path / "deploy.json") == told


@pytest.mark.parametrize(("stored", "installed", "now", "written"), [
    ({"drift_hours": 6}, {}, {}, {}),
    ({"drift_hours": 6}, {"drift_hours": 6}, {}, {}),
    ({"drift_hours": 6}, {}, {"drift_hours": None}, {"drift_hours": None}),
    ({"drift_hours": 6}, {"drift_hours": 24}, {"drift_hours": 24}, {}),
    ({"drift_hours": 6}, {"drift_hours": 24}, {"drift_hours": 12}, {"drift_hours": 12}),
    ({"distinct_approver": True}, {}, {"distinct_approver": False}, {"distinct_approver": False}),
    ({"pull_requests": {"repository": "a"}}, {"pull_requests": {"repository": "a"}}, {}, {"pull_requests": None}),
    ({"pull_requests": {"repository": "a", "reviewer_may_merge": True}}, {"pull_requests": {"repository": "a"}}, {"pull_requests": {"repository": "b"}},
     {"pull_requests": {"repository": "b", "reviewer_may_merge": True}}),
    ({"pull_requests": {"reviewer_may_merge": True}}, {}, {"pull_requests": {"reviewer_may_merge": False}}, {"pull_requests": {"reviewer_may_merge": False}}),
    ({"pull_requests": NEW_RULES}, {"pull_requests": {"repository": "a"}}, {"pull_requests": {"only": True}}, {"pull_requests": NEW_RULES | {"only": True}}),
    ({"pull_requests": {"repository": "a"}}, {"pull_requests": {"repository": "a"}}, {"pull_requests": {"only": True}}, {"pull_requests": {"only": True}}),
    ({"pull_requests": {"propose_on_merge": True}}, {"pull_requests": {"propose_on_merge": True}}, {"pull_requests": {"repository": "a"}},
     {"pull_requests": {"repository": "a"}}),
    ({"pull_requests": NEW_RULES, "beside": {"key": "a"}}, {"pull_requests": {"repository": "a"}, "beside": {"key": "a"}},
     {"pull_requests": {"repository": "a"}, "beside": None}, {"beside": None}),
])
def test_only_what_the_settings_have_changed_is_written(stored, installed, now, written):
    common = {"engine": ENGINE, "policy": "default", "secrets": []}
    journal, told = types.SimpleNamespace(entries={ID: common | installed}), parse(now)
    workspace = workspaces.Workspace("shop", told.workspace("shop"), ID, {"spec": common | stored}, outputs=OUTPUTS)
    assert workspaces.new_fields(told, journal, workspace) == written


@pytest.mark.parametrize(("stored", "installed", "now", "written"), [
    # An older workspace keeps its mode until the settings name the new one.
    (AFTER_MERGE_RULES | {"apply": "after-merge"}, {}, {"only": True}, AFTER_MERGE_RULES | {"only": True}),
    ({"apply": "after-merge"}, {}, ON_MERGE, ON_MERGE),
    (ON_MERGE, ON_MERGE, ON_MERGE | {"decide": True}, ON_MERGE | {"decide": True}),
    (NEW_RULES | {"decide": True}, {"decide": True}, {}, NEW_RULES),
    (NEW_RULES, {}, {"apply": "after-merge"}, AFTER_MERGE_RULES | {"apply": "after-merge"}),
    (NEW_RULES, ON_MERGE, {}, AFTER_MERGE_RULES),
    (NEW_RULES, {}, {"propose_on_merge": False}, MAY_MERGE | {"propose_on_merge": False})])
def test_only_the_settings_change_the_mode_of_a_workspace(stored, installed, now, written):
    def fields(rules):
        return {"pull_requests": {"repository": "a", **rules}}

    assert workspace_fields.keeping_merge_rule(fields(now), fields(stored), fields(installed)) == fields(written)


@pytest.mark.parametrize(("own", "is_signed", "longest", "may_merge", "expiry"), [
    ({}, False, 604_800, None, None),
    ({"pull_requests": {"reviewer_may_merge": False}, "plan_expiry_seconds": 600}, False, 604_800, False, 600),
    ({"pull_requests": {"repository": "a"}}, False, 604_800, True, 604_800),
    ({"pull_requests": {"repository": "a"}}, False, 172_800, True, 172_800),
    ({"pull_requests": {"repository": "a"}}, True, 604_800, True, None),
    ({"pull_requests": {"apply": "after-merge"}}, False, 604_800, True, 86_400),
])
def test_a_new_workspace_with_pull_requests_lets_the_reviewer_merge_and_its_plans_last(own, is_signed, longest, may_merge, expiry):
    spec = workspace_fields.for_new_workspace(own, is_signed, longest)
    assert (spec.get("pull_requests", {}).get("reviewer_may_merge"), spec.get("plan_expiry_seconds")) == (may_merge, expiry)


@pytest.mark.parametrize(("own", "more", "rules"), [
    ({}, {}, NEW_RULES),
    ({}, {"beside": {"key": "a"}}, NEW_RULES),
    ({"propose_on_merge": True}, {}, NEW_RULES),
    ({"propose_on_merge": False}, {}, MAY_MERGE),
    ({"apply": "before-merge"}, {}, AFTER_MERGE_RULES),
])
def test_a_new_workspace_applies_on_merge_unless_its_settings_prevent_it(own, more, rules):
    spec = workspace_fields.for_new_workspace(more | {"pull_requests": {"repository": "a", **own}}, False, 3600)
    assert spec == more | {"plan_expiry_seconds": 3600, "pull_requests": {"repository": "a", **rules, **own}}


@pytest.mark.parametrize(("given", "differs"), [
    ({"repository": "a"}, False), ({"decide": False}, False), ({"critical_needs_reason": False}, True), (None, True)])
def test_what_the_control_plane_has_filled_in_is_no_difference(given, differs):
    assert workspace_fields.differs("pull_requests", given, {"repository": "a", "critical_needs_reason": True}) == differs


def parameters(spec, told, states=()):
    account = types.SimpleNamespace(partition="aws", number="111122223333", region="eu-central-1")
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(stack_parameters.control_planes, "denials", lambda *_: {})
        patch.setattr(stack_parameters.dataclasses, "replace", lambda plane, **_: plane)
        return stack_parameters.derived(account, {}, [None], spec, told, states)


def test_roles_follow_the_settings_only_until_there_is_a_document():
    role = "arn:aws:iam::444455556666:role/plangate/estate/{0}/${{workspace_id}}-{0}".format
    told = workspace_fields.with_id(parse({}, estate={"plan_role": role("plan"), "apply_role": role("apply")}).workspace("shop"), ID)
    assert parameters({}, told)["EstateApplyRoleArn"] == f"arn:aws:iam::444455556666:role/plangate/estate/apply/{ID}-apply"
    assert "EstateApplyRoleArn" not in parameters({"state": {"key": "state/terraform.tfstate"}}, told)


def test_a_plan_role_reads_only_the_live_states_whose_workspaces_allow_it():
    def state(name):
        return {"bucket": "states", "key": name, "region": "us-west-2"}

    others = {"open": {"beside": state("open"), "output_readers": [ID]}, "closed": {"beside": state("closed")}, "migrated": {"output_readers": [ID]}}
    reads = [{"workspace": name} for name in (*others, "deleted")]
    found = beside.live_states({ID}, {"beside": state("own"), "reads": reads}, others)
    assert parameters({}, {}, found)["BesideStateArns"] == "arn:aws:s3:::states/open,arn:aws:s3:::states/own"
    assert beside.live_states({ID}, {"reads": reads}, others) == []
    assert parameters({}, {"parameters": {"BesideStateArns": "left over"}})["BesideStateArns"] == ""
    with pytest.raises(DeployError, match="would read 200 state files"):
        beside.parameters("aws", [state(str(number)) for number in range(200)])
