"""What people type, paste and write into the settings."""

import os
import pty
import subprocess
import sys
from types import SimpleNamespace
from unittest import mock

import pytest

from deploy import DeployError, errors, secret
from deploy.account import Account
from deploy.install import first_people, mistakes, questions, workspaces
from deploy.install.answers import Answers
from deploy.release import ROOT
from deploy.settings import parse
from test_preflight import REGION, Aws, error, forbidding

ENGINE, NEWER = ({"name": "opentofu", "version": version} for version in ("1.11.5", "1.12.0"))
SETTINGS = {"region": "eu-central-1", "stack": "gate", "parameters": {}, "image": {"engines": [ENGINE]}}


@pytest.mark.parametrize(("value", "count"), [("1", 2), ("yes", 2), ("0", 0), ("no", 0), ("False", 0)])
def test_an_option_of_make_can_be_switched_off(value, count):
    recipe = subprocess.check_output(["make", "-n", "-o", "setup", "install", *(f"{name}={value}" for name in ("YES", "UNCHECKED"))], cwd=ROOT)
    assert sum(each in recipe for each in (b"--yes", b"--unchecked")) == count


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig"])
@pytest.mark.parametrize(("given", "stored"), [("grün ", "grün "), ("grün\n", "grün"), ("grün\r\n", "grün"), ("a\nb\n", "a\nb\n")])
def test_a_secret_is_stored_without_what_an_editor_adds(encoding, given, stored):
    assert secret.text(given.encode(encoding)) == stored


@pytest.mark.parametrize("encoding", ["cp1252", "utf-16"])
def test_a_secret_that_is_no_text_is_refused(encoding):
    with pytest.raises(DeployError, match="not UTF-8 text"):
        secret.text("grün".encode(encoding))


@pytest.mark.parametrize("pasted", [b"BEGIN\nsesame\nEND\n", b"BEGIN\nsesame", b"x" * 2000 + b"\n"], ids=["lines", "open-line", "long"])
def test_a_paste_that_a_terminal_could_cut_is_refused(pasted):
    ours, theirs = pty.openpty()
    command = [sys.executable, "-c", "from deploy import errors, secret; errors.reported(lambda: secret.typed('Value'))"]
    with subprocess.Popen(command, cwd=ROOT, stdin=theirs, stderr=subprocess.PIPE) as process:
        assert process.stderr.read(7) == b"Value: "
        os.write(ours, pasted)
        assert b"< FILE" in process.stderr.read()
    os.close(ours)
    os.close(theirs)


def test_expired_credentials_in_the_environment_are_a_message(tmp_path):
    variables = {"HOME": str(tmp_path), "AWS_ACCESS_KEY_ID": "a", "AWS_SECRET_ACCESS_KEY": "s", "AWS_CREDENTIAL_EXPIRATION": "2020-01-01T00:00:00Z",
                 "AWS_EC2_METADATA_DISABLED": "true"}
    with mock.patch.dict("os.environ", variables, clear=True), pytest.raises(SystemExit, match="=> Sign in again"):
        errors.reported(lambda: Account.of("eu-central-1").session.get_credentials().get_frozen_credentials())


def test_a_misspelt_action_is_named_with_its_person():
    with pytest.raises(DeployError, match="bob: `aprove` is not a known action.*approve"):
        parse({**SETTINGS, "people": {"bob": {"role": "bob", "actions": ["aprove"]}}})


def test_mistakes_are_found_before_anything_is_written():
    iam = mock.Mock(**{"exceptions.NoSuchEntityException": KeyError, "get_role.side_effect": KeyError, "get_policy.side_effect": KeyError})
    new = workspaces.Workspace("new", {"engine": NEWER, "policy": "defualt", "parameters": {"PlanPolicyArns": "arn:aws:iam::aws:policy/AdministratorAcces"}})
    old = workspaces.Workspace("old", {"owner": "z"}, "ws-1", {"owner": "platform", "namespace": "old", "spec": {"engine": NEWER}})
    settings = parse({**SETTINGS, "people": {"carol": {"role": "carlo", "actions": ["read"]}}})
    found = mistakes.find(mock.Mock(client=lambda _: iam), settings, mock.Mock(entries={}), [new, old], [])
    expected = ["no IAM role `carlo`", "new: the workspace's runs will fail", "`defualt`", "allows changes",
                "old: the workspace's runs will fail", "owner stays", "does not exist"]
    for (text, stops), part in zip(found, expected, strict=True):
        assert part in text and stops == (part in expected[:2]), text


@pytest.mark.parametrize(("answers", "typed", "expected"), [
    ({}, [], {}), ({"iam.simulate_principal_policy": error("AccessDenied")}, [], {}), (forbidding("ec2:CreateVpc"), [""], {}),
    (forbidding("ec2:AttachInternetGateway"), ["vpc-1", "subnet-a subnet-f", "subnet-a subnet-c", "subnet-b, subnet-a"],
     {"VpcId": "vpc-1", "Subnets": "subnet-a,subnet-b"})])
def test_subnets_are_asked_for_only_where_a_public_vpc_is_forbidden(tmp_path, answers, typed, expected):
    def subnets(Filters):
        vpcs = {"subnet-a": "vpc-1", "subnet-b": "vpc-1", "subnet-c": "vpc-2"}
        return {"Subnets": [{"VpcId": vpcs[name]} for name in Filters[0]["Values"] if name in vpcs]}

    aws = Aws({**answers, "ec2.describe_subnets": subnets})
    with mock.patch("builtins.input", side_effect=typed) as asked:
        assert questions._network(Account(SimpleNamespace(region_name=REGION, client=aws.client)), Answers(tmp_path / "s").ask) == expected
    assert asked.call_count == len(typed)


def test_after_an_interruption_earlier_answers_are_defaults_and_can_be_taken_back(tmp_path):
    def ask(typed):
        with mock.patch("builtins.input", side_effect=[typed]):
            return Answers(tmp_path / "deploy.json").ask("Channel", r"|#?\w+", "a name")

    assert [ask(typed) for typed in ("#changes", "", "No", "")] == ["#changes", "#changes", "", ""]


SSO_ROLE = "AWSReservedSSO_Admins_0123456789abcdef"


def administrators(tmp_path, typed, caller="assumed-role/ops/alice", kind="github", trial=True, place="sso", own_address=""):
    def user(UserName):
        return {"User": {"Arn": {"dana": "user/team/Dana", "ops": "user/ops"}[UserName.lower()]}}

    listed = [{"Roles": [{"RoleName": name} for name in ("ops", "bob", SSO_ROLE)]}]
    iam = mock.Mock(**{"exceptions.NoSuchEntityException": KeyError, "get_user": user, "get_paginator.return_value.paginate.return_value": listed})
    account = mock.Mock(client=lambda _: iam, caller={"Arn": f"arn:aws:sts::111122223333:{caller}"})
    with mock.patch("builtins.input", side_effect=typed) as asked:
        people = first_people.ask_for(account, Answers(tmp_path / "s").ask, "gate", kind, trial, place, own_address)
    assert asked.call_count == len(typed)
    return {name: {field: value for field, value in person.items() if field != "actions"} for name, person in people.items()}


@pytest.mark.parametrize(("caller", "own"), [
    ("assumed-role/ops/alice", {"role": "ops"}), (f"assumed-role/{SSO_ROLE}/a@example.com", {"role": SSO_ROLE, "session": "a@example.com"}),
    ("user/ops", {"role": "gate-person-alice", "user": "ops"})])
def test_the_first_administrator_of_a_trial_is_the_caller_and_no_other_role_is_guessed(tmp_path, caller, own):
    assert administrators(tmp_path, ["@Alice, bob"], caller) == {"alice": {**own, "github": "Alice"}, "bob": {"github": "bob"}}


@pytest.mark.parametrize("wrong", ["alice", "alice and Alice", "alice bob=ops", "alice bob=nobody", "alice bob=Admins", "alice bob=bob/bob"])
def test_administrators_are_two_people_whom_iam_tells_apart(tmp_path, wrong):
    assert administrators(tmp_path, [wrong, "alice 2b.c=Admins/b@example.com dana=dana"]) == {
        "alice": {"role": "ops", "github": "alice"}, "u2b-c": {"role": SSO_ROLE, "session": "b@example.com", "github": "2b.c"},
        "dana": {"role": "gate-person-dana", "user": "Dana", "github": "dana"}}


def test_two_administrators_need_an_iam_identity_for_the_cli_and_in_production_without_logins(tmp_path):
    both = {"alice": {"role": "ops"}, "bob": {"role": "bob"}}
    assert administrators(tmp_path, ["alice bob", "", "bob"], kind=None, place="cli") == both
    assert administrators(tmp_path, ["alice carol bob", "none", "bob"], kind=None, place="cli") == both | {"carol": {}}
    assert administrators(tmp_path, ["alice bob", "", "ops", "ops", "bob"], kind=None, trial=False) == both
    assert administrators(tmp_path, ["alice bob"], kind=None) == both | {"bob": {}}


@pytest.mark.parametrize(("own", "typed", "addresses"), [
    ("a@example.com", ["", "", "bob", "A@example.com", "b@example.com"], ["a@example.com", "b@example.com"]),
    ("1+alice@users.noreply.github.com", ["", "U024BE7LH", "None"], ["U024BE7LH", None])])
def test_only_the_own_slack_address_is_suggested_and_enter_leaves_nobody_out(tmp_path, own, typed, addresses):
    found = administrators(tmp_path, ["alice bob", *typed], place="slack", own_address=own)
    assert [each.get("slack") for each in found.values()] == addresses


def test_a_user_gets_no_role_that_has_another_purpose_or_that_somebody_else_has_created():
    with pytest.raises(DeployError, match="such as `gate-person-dana`"):
        parse({**SETTINGS, "people": {"dana": {"role": "gate-administrator", "user": "dana", "actions": ["read"]}}})
    settings = parse({**SETTINGS, "people": {"dana": {"role": "gate-person-dana", "user": "dana", "actions": ["read"]}}})
    iam = mock.MagicMock(**{"get_role.return_value": {"Role": {"Tags": []}}})
    (text, stops), = mistakes.find(mock.Mock(client=lambda _: iam), settings, mock.Mock(entries={}), [], [])
    assert stops and "was not created by this installation" in text


@pytest.mark.parametrize(("trial", "parameters", "named"), [
    (True, {"ArchiveDays": "1"}, []),
    (False, {"ArchiveDays": "1"}, ["ArchiveDays", "ConfigurationReview"]),
    (False, {"ArchiveDays": "1", "ConfigurationReview": "ENABLED"}, ["ArchiveDays"]),
    (False, {"ArchiveDays": "2557"}, []),
])
def test_production_with_the_settings_of_a_trial_is_told_which_to_change(trial, parameters, named):
    settings = parse({**SETTINGS, "trial": trial, "parameters": parameters})
    found = mistakes.find(None, settings, mock.Mock(entries={}), [], [])
    assert [(text.split("`")[1], stops) for text, stops in found] == [(name, False) for name in named]


@pytest.mark.parametrize(("host", "warns"), [("github.com-work", True), ("github.com", False)])
def test_a_workspace_that_names_its_repository_by_an_ssh_alias_gets_a_warning(host, warns):
    settings = parse({**SETTINGS, "repositories": {"github.com/acme/shop": {}}})
    listed = [workspaces.Workspace(name, {"pull_requests": {"repository": f"{each}/acme/shop"}}) for name, each in (("a", "github.com"), ("b", host))]
    assert [stops for _, stops in mistakes.find(None, settings, mock.Mock(entries={}), listed, [])] == [False] * warns


def test_a_further_control_plane_gets_a_name_that_is_free(tmp_path, monkeypatch):
    monkeypatch.setattr(questions.changes, "describe", lambda _, name: name in ("plangate", "second"))
    with mock.patch("builtins.input", side_effect=["Second", "the third", "third"]):
        assert questions._free_name(mock.Mock(), Answers(tmp_path / "a").ask, "plangate") == "third"
    with mock.patch("builtins.input", side_effect=["second", ""]), pytest.raises(DeployError, match="to change the installation `second`"):
        questions._free_name(mock.Mock(), Answers(tmp_path / "b").ask, "plangate")


@pytest.mark.parametrize(("typed", "channel"), [("Changes", "#changes"), ("#CHANGES", "#changes"), ("C0123ABCD", "C0123ABCD"), ("", "#changes")])
def test_a_channel_is_named_as_slack_names_it(tmp_path, typed, channel):
    with mock.patch("builtins.input", side_effect=[typed]):
        assert questions._channel(Answers(tmp_path / "s").ask) == channel
