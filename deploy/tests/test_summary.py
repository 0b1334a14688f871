"""The end of the installer: who can approve where, and what is left to do. The installation is a few documents."""

import json
import pathlib
import subprocess
import sys
from types import SimpleNamespace
from unittest import mock

import pytest

from deploy.install import approval_places, missing_settings, missing_values, roles, summary
from deploy.install.approval_places import Access, Survey
from deploy.install.first_plan_report import FirstPlans
from deploy.install.installation import Installation
from deploy.install.plan_results import Outcome, Result
from deploy.install.workspaces import Workspace
from deploy.places import ROOT
from deploy.settings import parse
from test_preflight import NUMBER, REGION, NoSuchEntity, error
from test_tutorial_installation import account

REPOSITORY, ISSUER = "github.com/acme/shop", "https://id.example"
STACK = {"ApiUrl": "https://api.example", "ConsoleUrl": "https://console.example", "Console": "ENABLED", "SlackReviewLinks": "DISABLED"}
SLACK = {"SlackBotTokenParameter": "/token", "SlackSigningSecretParameter": "/secret"}
LINKS, SIGN_ON = {**SLACK, "SlackReviewLinks": "ENABLED"}, {"ConsoleIssuer": ISSUER, "ConsoleDecisions": "ENABLED"}
IN_SLACK, WITH_ROLE = {"slack": [{"team": "T1", "user": "U1"}]}, {"iam": [{"account": NUMBER, "role": "works"}]}
SIGNS_IN, ON_GITHUB = {"oidc": [{"issuer": ISSUER, "subject": "1"}]}, {"forge": [{"host": "github.com", "user": 1}]}
EVERYTHING = {"everywhere": True, "workspaces": [], "ended": False, "actions": ["read", "propose", "approve", "administer"]}
BESIDE = {"beside": {"bucket": "b", "key": "k", "region": REGION}, "pull_requests": {"repository": REPOSITORY}}


def workspace(name="shop", told=None, **spec):
    document = {"id": f"ws-{name}", "namespace": name, "spec": {"name": name, "slack": {"channel": "C1"}, **spec}}
    return Workspace(name, spec | (told or {}), document["id"], document)


def access(stack, bob, grant=EVERYTHING, signers=None):
    """Alice has the CLI and all permissions."""
    principals = [{"spec": {"person": "alice", **WITH_ROLE}}, {"spec": {"person": "bob", **bob}}]
    permissions = [{"people": ["alice"], **EVERYTHING}, {"people": ["bob"], **EVERYTHING, **grant}]
    return Access(STACK | stack, principals, permissions, lambda iam: iam["role"] == "works", signers or {})


@pytest.mark.parametrize(("stack", "bob", "spec", "places"), [
    (LINKS, IN_SLACK, {}, ("slack",)), (SLACK, IN_SLACK, {}, ("slack-card",)), ({**LINKS, "Console": "DISABLED"}, IN_SLACK, {}, ("slack-card",)),
    ({"SlackReviewLinks": "ENABLED"}, IN_SLACK, {}, ()), (LINKS, IN_SLACK, {"slack": None}, ()), (LINKS, ON_GITHUB, {}, ()),
    (SIGN_ON, SIGNS_IN, {}, ("console",)), ({"ConsoleIssuer": ISSUER}, SIGNS_IN, {}, ()), ({**SIGN_ON, "ConsoleIssuer": "https://new"}, SIGNS_IN, {}, ()),
    ({}, WITH_ROLE, {}, ("cli",)), (SIGN_ON, WITH_ROLE, {}, ("console", "cli")), ({}, {"iam": [{"account": NUMBER, "role": "deleted"}]}, {}, ()),
    ({"PullRequestDecisions": "ENABLED"}, ON_GITHUB, {"pull_requests": {"repository": REPOSITORY, "decide": True}}, ("pull-request",)),
    ({"PullRequestDecisions": "ENABLED"}, ON_GITHUB, {"pull_requests": {"repository": REPOSITORY}}, ()),
    ({}, ON_GITHUB, {"pull_requests": {"repository": REPOSITORY, "decide": True}}, ())])
def test_a_place_needs_the_switch_the_workspace_and_the_account(stack, bob, spec, places):
    survey = Survey.of(access(stack, bob), [workspace(**spec).document], None)
    assert survey.approvers[1].places == places and survey.two_can_approve == bool(places)


@pytest.mark.parametrize(("bob", "grant", "understaffed"), [
    ({}, {"everywhere": False, "workspaces": ["ws-shop"]}, ["data"]), ({}, {"everywhere": False, "workspaces": ["ws-data"]}, ["shop"]),
    ({}, {"ended": True}, ["data", "shop"]), ({"bot": True}, {}, ["data", "shop"]),
    ({}, {"actions": ["read", "propose"]}, ["data", "shop"]), ({}, {"actions": ["approve"]}, ["data", "shop"])])
def test_only_a_current_grant_of_a_person_counts_and_only_in_its_workspaces(bob, grant, understaffed):
    found = access({}, WITH_ROLE | bob, {"actions": ["read", "approve"], **grant})
    assert Survey.of(found, [workspace(name).document for name in ("shop", "data")], None).understaffed == understaffed


@pytest.mark.parametrize(("required", "places"), [(1, {"alice": (), "bob": ("cli",)}), (0, {"alice": ("cli",), "bob": ("slack", "cli")})])
def test_signed_approvals_leave_only_the_cli_of_the_people_in_the_newest_list(required, places):
    def version(number, required, person):
        return {"Value": json.dumps({"approvers": json.dumps({"version": number, "required": required, "approvers": [{"person": person}]})})}

    aws = account({"ssm.get_parameters": {"Parameters": [{"Name": "/plangate/ws-shop/approvers/1"}]},
                   "ssm.get_parameters_by_path": {"Parameters": [version(10, required, "bob"), version(9, 1, "alice")]}})
    assert access(LINKS, WITH_ROLE | IN_SLACK, signers=approval_places._signers(aws, ["ws-shop"])).approvers(workspace().document) == places


@pytest.mark.parametrize(("answers", "can"), [
    ({"iam.get_role": NoSuchEntity({"Error": {}}, "GetRole")}, False), ({"iam.simulate_principal_policy": error("AccessDenied")}, True),
    ({"iam.simulate_principal_policy": {"EvaluationResults": [{"EvalDecision": "implicitDeny"}]}}, False),
    ({"iam.simulate_principal_policy": {"EvaluationResults": [{"EvalDecision": "allowed"}]}}, True)])
def test_a_role_that_is_gone_or_cannot_call_the_api_gives_no_cli(answers, can):
    assert roles.can_call(account({"iam.get_role": {"Role": {"Arn": "arn"}}, **answers}), "bob", "api") == can


@pytest.fixture
def ending(monkeypatch):
    """The result, with `to_do` as the commands by code."""
    def end(listed, stack=LINKS, bob=IN_SLACK, *, reader="alice", migrations=None, is_new=True, path="deploy.json", trial=True, empty=(), plans=(),
            **left):
        aws = account({"iam.get_role": {"Role": {"Arn": "arn:alice"}}, "ssm.describe_parameters": {"Parameters": [{"Name": "/stored"}]}})
        settings = parse({"region": REGION, "stack": "gate", "parameters": {}, "trial": trial, "repositories": {REPOSITORY: {}}})
        one = Installation(aws, settings, SimpleNamespace(manifest={"version": "1.0.0"}), [], None, pathlib.Path(path), **left)
        here, found = mock.Mock(**{"check.return_value": {}}), access(stack, bob)
        known = summary.Summary(one, found.stack, found, listed, reader, here, migrations or {}, is_new, frozenset(empty))
        result = summary.report(known, FirstPlans(one, {each.workspace: each for each in plans}), [], [])
        return result | {"to_do": {each["code"]: list(each["commands"]) for each in result["to_do"]}}

    monkeypatch.setenv("PLANGATE_API", STACK["ApiUrl"])
    return end


def test_a_finished_installation_has_nothing_left(ending, capsys):
    result = ending([workspace()], is_new=False)
    assert (result["complete"], result["two_can_approve"], result["to_do"]) == (True, True, {})
    assert capsys.readouterr().out.endswith("Who can approve:\n  alice: with the CLI\n  bob: in Slack\n")


def test_a_change_that_waits_for_a_second_administrator_is_not_complete(ending):
    assert not ending([workspace()], is_new=False, held_changes=["chg-1"])["complete"]


@pytest.mark.parametrize(("outcome", "is_complete"), [(Outcome.NO_CHANGES, True), (Outcome.FAILED, False)])
def test_a_failed_first_plan_is_not_complete(ending, capsys, outcome, is_complete):
    result = ending([workspace()], is_new=False, plans=[Result("shop", "ws-shop", outcome, run="run-1")], workspaces=[workspace()])
    assert (result["complete"], result["first_plans"][0]["outcome"], "Not complete" not in capsys.readouterr().out) == (is_complete, outcome, is_complete)


def test_postponed_slack_leaves_one_approver_and_says_so(ending, capsys):
    result = ending([workspace(slack=None)], {"SlackReviewLinks": "ENABLED"}, {}, is_new=False, waiting=["Slack"], path="my gate.json")
    assert (result["complete"], result["two_can_approve"], result["workspaces_without_two_approvers"]) == (False, False, ["shop"])
    assert result["to_do"] == {"connect-slack": ["plangate-install --settings 'my gate.json'"]}
    assert "Fewer than two people can approve" in capsys.readouterr().out


@pytest.mark.parametrize(("stack", "spec", "left", "to_do"), [
    (SIGN_ON, {}, {}, {"link-sign-in": ["plangate people link CODE bob"]}), (LINKS, {}, {}, {"add-approver": []}),
    (LINKS, {"distinct_approver": False}, {}, {}),
    (LINKS, {}, {"waiting": ["bob"], "held_changes": ["chg-1", "chg-2", "chg-1"]}, {"accept-changes": ["plangate config accept chg-1 chg-2"]})])
def test_the_way_to_a_second_approver_fits_the_installation(ending, stack, spec, left, to_do):
    assert ending([workspace(**spec)], stack, {}, is_new=False, **left)["to_do"] == to_do


def test_whoever_approves_only_in_pull_requests_is_still_asked_to_sign_in(ending):
    deciding = workspace(pull_requests={"repository": REPOSITORY, "decide": True})
    result = ending([deciding], SIGN_ON | {"PullRequestDecisions": "ENABLED"}, ON_GITHUB, is_new=False)
    assert result["two_can_approve"] and result["to_do"] == {"link-sign-in": ["plangate people link CODE bob"]}


@pytest.mark.parametrize(("spec", "reader", "codes"), [
    ({}, "alice", ["propose"]), ({}, None, []), (BESIDE, "alice", ["end-side-by-side"]),
    ({"pull_requests": {"repository": REPOSITORY}}, "alice", [])])
def test_propose_is_advised_only_where_it_works(ending, spec, reader, codes):
    assert list(ending([workspace(**spec)], reader=reader)["to_do"]) == codes


@pytest.mark.parametrize(("trial", "told", "policy"), [
    (True, {}, " --apply-policy arn:aws:iam::aws:policy/AdministratorAccess"), (False, {}, " --apply-policy POLICY-ARN"),
    (True, {"parameters": {"ApplyPolicyArns": "own"}}, "")])
def test_only_a_trial_is_advised_a_wide_policy_for_the_end_of_side_by_side_mode(ending, trial, told, policy):
    commands = ending([workspace(told=told, **BESIDE)], trial=trial)["to_do"]["end-side-by-side"]
    assert commands == [f"plangate repo init --keep-state{policy}", "plangate-install"]


@pytest.mark.parametrize(("stage", "adopter", "commands"), [
    ("awaiting-state", "arn", ["plangate repo adopt --verify"]), ("verified", "arn", ["plangate repo retire"]), ("retired", "arn", []),
    ("awaiting-state", "", ["plangate repo init --adopter arn:alice", "plangate-install", "plangate repo adopt --verify"])])
def test_after_side_by_side_mode_the_migration_is_next(ending, stage, adopter, commands):
    result = ending([workspace(told={"parameters": {"AdoptPrincipalArns": adopter}})], migrations={"shop": stage}, is_new=False)
    assert [command for each in result["to_do"].values() for command in each] == commands


@pytest.mark.parametrize(("parameters", "codes"), [
    ({}, ["set-break-glass", "adopt-states"]), ({"BreakGlassPermissionSet": "Admins"}, ["adopt-states"]), ({"BreakGlassPrincipalArns": ""}, ["adopt-states"])])
def test_the_way_back_comes_before_the_migration(ending, parameters, codes):
    told = {"parameters": {"AdoptPrincipalArns": "arn", **parameters}}
    assert list(ending([workspace(told=told)], migrations={"shop": "awaiting-state"}, is_new=False)["to_do"]) == codes


def test_a_workspace_whose_bucket_has_no_state_needs_only_the_step_to_start_empty(ending):
    listed, stages = [workspace(), workspace("data")], dict.fromkeys(("shop", "data"), "awaiting-state")
    assert ending(listed[:1], migrations=stages, empty=["shop"])["to_do"] == {"start-empty": ["plangate repo adopt --empty"]}
    assert list(ending(listed, migrations=stages, empty=["shop"])["to_do"]) == ["set-break-glass", "start-empty", "adopt-states"]


@pytest.mark.parametrize(("location", "answer", "is_missing"), [
    ("s3://b/k", {}, True), ("s3://b/k", {"Contents": [{"Key": "k.tflock"}]}, True), ("s3://b/k", {"Contents": [{"Key": "k"}]}, False),
    ("s3://b/k", error("AccessDenied"), False), ("s3://b/k", error("NoSuchBucket"), False), ("gs://b/k", {}, False), ("unknown", {}, False)])
def test_only_an_answer_of_s3_means_that_there_is_no_state(location, answer, is_missing):
    assert summary._lacks_old_state(account({"s3.list_objects_v2": answer}), workspace(old_state=location)) == is_missing


def test_the_cli_is_loaded_before_a_secret_is_stored(ending, monkeypatch):
    monkeypatch.delenv("PLANGATE_API")
    secrets = [{"variable": name, "parameter": f"/{name}"} for name in ("stored", "password")]
    to_do = ending([workspace(secrets=secrets)], is_new=False)["to_do"]
    assert list(to_do) == ["load-cli", "store-secrets"] and to_do["store-secrets"] == ["plangate-install secret shop password"]


def test_a_variable_is_missing_only_in_the_workspaces_that_do_not_set_it(tmp_path):
    (tmp_path / "app").mkdir()
    (tmp_path / "app/own.tfvars").write_text('size = "password"\n# zone = "a"\n')
    report = {"roots": [{"folder": "app", "obstacles": [{"code": "no-lock-file"}, {"variables": ["password", "size", "zone"]}]}],
              "folders": [{"folder": "app", "workspaces": [{"workspace": "a"}, {"workspace": "ws-b", "variables": {"zone": "b"}}, {"workspace": "absent"}]}]}
    listed = [workspace("a", var_files=["own.tfvars"]), workspace("b", variables={"size": 1}, secrets=[{"variable": "password"}])]
    assert missing_values.undeclared(report, tmp_path, listed) == [("a", "password"), ("a", "zone")]


def test_with_json_standard_output_has_only_the_result():
    script = ("import os; from deploy.install import __main__ as command; from deploy.settings import parser_for_make\n"
              "command._install = lambda _: (print('a step'), os.system('echo a program'), {'complete': True})[2]\n"
              "command.main(parser_for_make('deploy.install'))")
    done = subprocess.run([sys.executable, "-c", script, "deploy.json", "--json"], cwd=ROOT, capture_output=True, text=True, check=True)
    assert json.loads(done.stdout) == {"complete": True} and done.stderr == "a step\na program\n"


def test_a_setting_that_plans_need_is_listed_until_somebody_sets_it():
    settings = ("PlanSecretArns", "PlanPolicyArns", "SecurityGroups", "providers.credentials")
    report = {"roots": [{"folder": "app", "obstacles": [{"code": "no-lock-file"}, *({"setting": each, "message": each} for each in settings)]}],
              "folders": [{"folder": "app", "workspaces": [{"workspace": "shop"}]}]}

    def lacking(installation, parameters, **spec):
        shop = Workspace("shop", {"parameters": parameters}, document={"spec": {"name": "shop", **spec}})
        return [each.text.split()[-1] for each in missing_settings.to_do(report, SimpleNamespace(parameters=installation), [shop])]

    read_only = "arn:aws:iam::aws:policy/ReadOnlyAccess"
    assert lacking({}, {"PlanPolicyArns": read_only, "PlanSecretArns": ""}) == list(settings)
    given = {"PlanPolicyArns": f"{read_only},arn:aws:iam::111122223333:policy/keys", "PlanSecretArns": "*"}
    assert lacking({"SecurityGroups": "sg-1"}, given, providers={"credentials": [{"host": "a"}]}) == []
