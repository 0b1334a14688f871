"""The checks before a deployment, each with an account that has one problem. The account is an object of this test."""

import dataclasses
import functools
import pathlib
import re
from types import SimpleNamespace
from typing import Any

import botocore.exceptions
import pytest

import linked
from deploy import DeployError
from deploy.account import Account
from deploy.preflight import access, checks, network
from deploy.preflight.findings import Finding
from deploy.preflight.names import NAMED
from deploy.release import ROOT, digest
from deploy.settings import Settings
from deploy.template import read

NUMBER, REGION = "111122223333", "eu-central-1"
ADMINISTRATOR = f"arn:aws:iam::{NUMBER}:role/administrator"
TEMPLATE, DEFINITION = ROOT / "infra/gate.yaml", ROOT / "statemachine/run.asl.json"


def error(code: str, status: int = 400) -> botocore.exceptions.ClientError:
    return botocore.exceptions.ClientError({"Error": {"Code": code, "Message": "the reason"}, "ResponseMetadata": {"HTTPStatusCode": status}}, "Operation")


def blocking(mode: str) -> dict[str, Any]:
    return {"ec2.describe_vpc_block_public_access_options": {"VpcBlockPublicAccessOptions": {"InternetGatewayBlockMode": mode}}}


def forbidding(action: str) -> dict[str, Any]:
    """An organization that denies one action."""
    def result(asked: str) -> dict[str, Any]:
        return {"EvalActionName": asked, "EvalDecision": "explicitDeny" if asked == action else "allowed",
                "OrganizationsDecisionDetail": {"AllowedByOrganizations": asked != action}}
    return {"iam.simulate_principal_policy": lambda ActionNames, **_: {"EvaluationResults": [result(each) for each in ActionNames]}}


class NoSuchEntity(botocore.exceptions.ClientError):
    """The role does not exist."""


class Aws:
    """An account in which everything is right. A test replaces answers: `service.operation`, with a value or an error."""

    def __init__(self, answers: dict[str, Any]) -> None:
        missing = error("404", 404)
        self.answers = {
            "sts.get_caller_identity": {"Account": NUMBER, "Arn": f"arn:aws:sts::{NUMBER}:assumed-role/deployer/ana"}, "sts.assume_role": {},
            "cloudformation.describe_stacks": error("does not exist"), "cloudformation.list_stack_resources": {"StackResourceSummaries": []},
            "iam.get_role": lambda RoleName: {"Role": {"Arn": f"arn:aws:iam::{NUMBER}:role/{RoleName}"}},
            "iam.simulate_principal_policy": lambda ActionNames, **_: {
                "EvaluationResults": [{"EvalActionName": each, "EvalDecision": "allowed"} for each in ActionNames]},
            "iam.get_account_summary": {"SummaryMap": {"Roles": 10, "RolesQuota": 1000, "Policies": 10, "PoliciesQuota": 1500}},
            "iam.list_roles": {"Roles": []}, "iam.list_policies": {"Policies": []},
            "lambda.get_account_settings": {"AccountLimit": {"ConcurrentExecutions": 1000, "UnreservedConcurrentExecutions": 1000}},
            "lambda.list_functions": {"Functions": []}, "ssm.describe_parameters": {"Parameters": []},
            "service-quotas.get_service_quota": {"Quota": {"Value": 20}},
            "ec2.describe_vpcs": {"Vpcs": [{}]}, "ec2.describe_subnets": {"Subnets": []}, **blocking("off"),
            "ec2.describe_availability_zones": {"AvailabilityZones": [{"ZoneName": f"{REGION}{each}", "ZoneId": f"euc1-{each}"} for each in "abc"]},
            "stepfunctions.validate_state_machine_definition": {"result": "OK", "diagnostics": []}, "stepfunctions.list_state_machines": {"stateMachines": []},
            "dynamodb.list_tables": {"TableNames": ["plangate-of-somebody-else"]}, "logs.describe_log_groups": {"logGroups": []}, "s3.head_bucket": missing,
            **answers}

    def client(self, service: str, **_: Any) -> Any:
        def answer(operation: str, **arguments: Any) -> Any:
            given = self.answers[f"{service}.{operation}"]
            given = given(**arguments) if callable(given) else given
            if isinstance(given, Exception):
                raise given
            return given
        known = {name.partition(".")[2]: functools.partial(answer, name.partition(".")[2]) for name in self.answers if name.startswith(f"{service}.")}
        pages = SimpleNamespace(get_paginator=lambda operation: SimpleNamespace(paginate=lambda **arguments: [answer(operation, **arguments)]))
        errors = SimpleNamespace(ClientError=botocore.exceptions.ClientError, NoSuchEntityException=NoSuchEntity, NoSuchResourceException=NoSuchEntity)
        return SimpleNamespace(**known, **vars(pages), exceptions=errors)


SETTINGS = Settings(REGION, "plangate", {"AdministratorRoleArn": ADMINISTRATOR}, {}, {}, {})
SLACK = {"SlackSigningSecretParameter": "/slack/secret", "SlackBotTokenParameter": "/slack/token"}


def check(answers: dict[str, Any] | None = None, region: str = REGION, image: dict[str, Any] | None = None, workspaces: dict[str, Any] | None = None,
          **parameters: str) -> list[Finding]:
    aws = Aws(answers or {})
    settings = dataclasses.replace(SETTINGS, region=region, parameters={**SETTINGS.parameters, **parameters}, image=image or {}, workspaces=workspaces or {})
    found = checks.check(Account(SimpleNamespace(region_name=region, client=aws.client), 0), settings, TEMPLATE, DEFINITION)
    return [each for each in found if "`image.engines` is empty" not in each.what]


def stack(status: str, **more: Any) -> dict[str, Any]:
    return {"cloudformation.describe_stacks": {"Stacks": [{"StackName": "plangate", "StackStatus": status, **more}]}}


def test_nothing_is_found_in_a_new_account() -> None:
    assert check() == []


DENIED = {"EvalActionName": "dynamodb:CreateTable", "EvalDecision": "implicitDeny"}
LIMITED = {"lambda.get_account_settings": {"AccountLimit": {"ConcurrentExecutions": 10, "UnreservedConcurrentExecutions": 10}}}


@pytest.mark.parametrize(("answers", "more", "expected", "advice"), [
    ({"sts.get_caller_identity": error("ExpiredToken")}, {}, "AWS does not accept your credentials.*ExpiredToken", "Sign in again"),
    ({"iam.simulate_principal_policy": {"EvaluationResults": [DENIED]}}, {}, "role/deployer is missing these permissions:.*dynamodb:CreateTable on arn",
     "Deploy with"),
    ({"iam.get_role": NoSuchEntity({"Error": {}}, "GetRole")}, {}, f"administrator role {ADMINISTRATOR} does not exist", "Create the role"),
    ({}, {"AdministratorRoleArn": "arn:aws:iam::444455556666:role/administrator"}, "is in another account", f"Use a role in the account {NUMBER}"),
    (LIMITED, {**SLACK, "SlackConcurrency": "10"}, "SlackFunction reserve 10 concurrent Lambda executions, but the account has 10",
     "SlackConcurrency to 0.*L-B99A9384"),
    ({"service-quotas.get_service_quota": lambda QuotaCode, **_: {"Quota": {"Value": 1 if QuotaCode == "L-3032A538" else 5}}}, {"RunnerCpu": "4 vCPU"},
     "needs 4 vCPUs, but this account's Fargate quota is 1", "L-3032A538"),
    ({"iam.get_account_summary": {"SummaryMap": {"Roles": 995, "RolesQuota": 1000, "Policies": 0, "PoliciesQuota": 1500}}}, {},
     r"needs \d+ more IAM roles. The account has 995 of 1000", "Delete unused"),
    ({"ec2.describe_vpcs": {"Vpcs": [{}] * 5}, "service-quotas.get_service_quota": {"Quota": {"Value": 5}}}, {}, "region already has 5 of 5",
     "VpcId.*L-F678F1CE"),
    ({"ec2.describe_subnets": {"Subnets": [{"AvailabilityZone": f"{REGION}b"}]}}, {}, "sees only eu-central-1b", "Set VpcId"),
    (forbidding("ec2:CreateInternetGateway"), {}, "internet gateway, but you are denied ec2:CreateInternetGateway", "Set VpcId"),
    (blocking("block-ingress"), {}, "Block Public Access is on", "Set VpcId"),
    (blocking("block-bidirectional"), {"VpcId": "vpc-1"}, "VpcId but no Subnets", "Add `Subnets`"),
    ({}, {"VpcId": "vpc-1"}, "VpcId but no Subnets", "Add `Subnets`"),
    ({}, {"VpcId": "vpc-1", "Subnets": "subnet-1"}, "subnet-1 does not exist", "Correct"),
    ({"ec2.describe_subnets": {"Subnets": [{"SubnetId": "subnet-1", "VpcId": "vpc-2"}]}}, {"VpcId": "vpc-1", "Subnets": "subnet-1"}, "is in vpc-2", "Correct"),
    ({"stepfunctions.validate_state_machine_definition": {"result": "FAIL", "diagnostics": [{"code": "X", "message": "no such field", "location": "/States"}]}},
     {}, "rejects the state machine of this release: no such field", "another release"),
    ({"dynamodb.list_tables": {"TableNames": ["plangate"]}, "s3.head_bucket": error("403", 403)}, {},
     "(?s)names are taken.*delete-table --table-name plangate\n.*plangate-audit-111122223333-eu-central-1", "Choose another `stack`"),
    (stack("UPDATE_IN_PROGRESS"), {}, "is UPDATE_IN_PROGRESS", "Wait"),
    (stack("UPDATE_ROLLBACK_FAILED"), {}, "is UPDATE_ROLLBACK_FAILED", "continue-update-rollback"),
    (stack("DELETE_FAILED"), {}, "is DELETE_FAILED", "plangate-install destroy"),
])
def test_a_problem_stops_the_deployment(answers: dict[str, Any], more: dict[str, str], expected: str, advice: str) -> None:
    problem, = [each for each in check(answers, **more) if each.stops]
    assert re.search(expected, problem.what, re.DOTALL) and re.search(advice, problem.advice), problem


@pytest.mark.parametrize(("answers", "more", "expected"), [
    ({"iam.simulate_principal_policy": error("AccessDenied")}, {}, "Not checked: your permissions.*AccessDenied"),
    ({"lambda.list_functions": error("AccessDenied")}, {}, "Not checked: the names of AWS::Lambda::Function"),
    ({"sts.assume_role": error("AccessDenied")}, {}, "You cannot assume the administrator role"),
    (LIMITED, SLACK, "only 10 concurrent Lambda executions"),
    ({"service-quotas.get_service_quota": {"Quota": {"Value": 2}}}, {}, "only 2 runs can plan or apply at the same time"),
])
def test_a_note_does_not_stop_the_deployment(answers: dict[str, Any], more: dict[str, str], expected: str) -> None:
    found = check(answers, **more)
    assert not any(each.stops for each in found) and any(re.search(expected, each.what) for each in found), found


@pytest.mark.parametrize("allowed", [REGION, "us-east-2"])
def test_an_organization_that_restricts_regions_stops_nothing(allowed: str) -> None:
    def simulate(**asked: Any) -> dict[str, Any]:
        inside = {each["ContextKeyName"]: each["ContextKeyValues"] for each in asked.get("ContextEntries", [])}.get("aws:RequestedRegion") == [allowed]
        result = {"EvalDecision": "allowed" if inside else "explicitDeny", "OrganizationsDecisionDetail": {"AllowedByOrganizations": inside}}
        return {"EvaluationResults": [{"EvalActionName": each, **result} for each in asked["ActionNames"]]}

    found = check({"iam.simulate_principal_policy": simulate})
    assert not any(each.stops for each in found) and any("your AWS organization" in each.what for each in found) == (allowed != REGION)


def test_all_problems_are_shown_at_once(monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> None:
    aws = Aws({
        "dynamodb.list_tables": {"TableNames": ["plangate"]}, "iam.get_role": NoSuchEntity({"Error": {}}, "GetRole"), "ec2.describe_vpcs": {"Vpcs": [{}] * 20}})
    with pytest.raises(DeployError, match="nothing was changed. Fix the problems above"):
        checks.require(Account(SimpleNamespace(region_name=REGION, client=aws.client), 0), SETTINGS, TEMPLATE, DEFINITION)
    said = capsys.readouterr().out
    assert [re.search(f"  {number}. .*{what}", said) is not None for number, what in ((1, "role"), (2, "VPC"), (3, "names are taken"))] == [True] * 3, said


GATE_KEY, OTHER_KEY = (f"arn:aws:kms:{REGION}:{NUMBER}:key/{name}" for name in ("gate", "other"))
GITHUB = {"GitHubAppId": "1", "GitHubWebhookSecretParameter": "/github/secret"}
GITLAB = {"GitLabTokenParameter": "/gitlab/token", "GitLabWebhookSecretParameter": "/gitlab/secret"}


def secrets(**more: str) -> dict[str, Any]:
    """Parameter Store with these secrets, each encrypted with the gate's key."""
    def found(ParameterFilters: list[dict[str, Any]]) -> dict[str, Any]:  # noqa: N803 (the name is AWS's)
        asked = ParameterFilters[0]["Values"]
        return {"Parameters": [{"Name": name, "Type": "SecureString", "KeyId": "alias/gate", **more} for name in asked if "missing" not in name]}
    return {"ssm.describe_parameters": found}


def connected(state: str = "Enabled", chosen: str = "first", **outputs: str) -> dict[str, Any]:
    """A deployed gate whose first key of the GitHub App is in a state."""
    told = {"GateKeyArn": GATE_KEY, "GitHubKeyArn": "first-key", **outputs}
    keys = {"alias/gate": {"Arn": GATE_KEY}, "alias/aws/ssm": {"Arn": OTHER_KEY},
            "first-key": {"KeyState": state}, "second-key": {"KeyState": "Enabled"}}
    existing = [{"LogicalResourceId": name, "PhysicalResourceId": name, "ResourceStatus": "CREATE_COMPLETE"}
                for name in read(TEMPLATE.read_text())["Resources"]]
    return {**stack("UPDATE_COMPLETE", Outputs=[{"OutputKey": name, "OutputValue": value} for name, value in told.items()],
                    Parameters=[{"ParameterKey": "GitHubAppKey", "ParameterValue": chosen}]), **secrets(),
            "cloudformation.list_stack_resources": {"StackResourceSummaries": existing}, "kms.describe_key": lambda KeyId: {"KeyMetadata": keys[KeyId]}}


def test_a_gate_that_is_connected_to_both_forges_has_no_finding() -> None:
    assert check(connected(), **GITHUB, **GITLAB) == []
    assert check(connected(OtherGitHubKeyArn="second-key", chosen="first-second"), **GITHUB, GitHubAppKey="second") == []


@pytest.mark.parametrize(("answers", "parameters", "expected", "advice"), [
    ({}, {"GitHubAppId": "1"}, "has GitHubAppId but no GitHubWebhookSecretParameter", "plangate-install github-app"),
    ({}, {"GitHubWebhookSecretParameter": "/github/secret"}, "has GitHubWebhookSecretParameter but no GitHubAppId", "plangate-install github-app"),
    ({}, {"GitLabTokenParameter": "/gitlab/token"}, "no GitLabWebhookSecretParameter, so .* GitLab", "Add GitLabWebhookSecretParameter"),
    ({}, {**GITHUB, "GitHubHost": "github.example.com"}, "GitHubApiUrl still points to github.com", "https://github.example.com/api/v3"),
    ({}, {**GITLAB, "GitLabTokenParameter": "/missing"}, "/missing does not exist", f"Store it: aws ssm .* --key-id {GATE_KEY}"),
    (secrets(Type="String"), GITHUB, r"/github/secret is stored as plain text \(String", "Delete the parameter"),
    (secrets(KeyId="alias/aws/ssm"), GITHUB, "/github/secret is not encrypted with this installation's KMS key", "--overwrite"),
    ({}, {**GITHUB, "GitHubAppKey": "second"}, "sign with the second KMS key, but .* has not been imported", "Set GitHubAppKey to first-second"),
])
def test_a_forge_that_would_not_be_connected_stops_the_deployment(answers: dict[str, Any], parameters: dict[str, str], expected: str, advice: str) -> None:
    problem, = check({**connected(), **answers}, **parameters)
    assert problem.stops and re.search(expected, problem.what) and re.search(advice, problem.advice), problem


CONSOLE = {"Console": "ENABLED", "ConsoleIssuer": "https://example.okta.com", "ConsoleClientId": "c", "ConsoleClientSecretParameter": "/console/secret"}


@pytest.mark.parametrize(("answers", "parameters", "expected"), [
    ({}, CONSOLE, None), ({}, {**CONSOLE, "Console": "DISABLED"}, None),
    ({}, {**CONSOLE, "ConsoleClientId": ""}, "has ConsoleIssuer but no ConsoleClientId"),
    ({}, {"ConsoleDecisions": "ENABLED"}, "the console is disabled"),
    ({}, {"SlackReviewLinks": "ENABLED"}, "the console is disabled"), ({}, {"SlackReviewLinks": "ENABLED", "Console": "ENABLED"}, None),
    ({}, {"SlackReviewLinks": "ENABLED", "Console": "DISABLED"}, "SlackReviewLinks is enabled"),
    ({}, {"SlackFailureLinks": "ENABLED", "Console": "ENABLED"}, "has no effect without SlackReviewLinks"),
    ({}, {"SlackFailureLinks": "ENABLED", "SlackReviewLinks": "ENABLED", "Console": "ENABLED"}, None),
    (secrets(KeyId="alias/aws/ssm"), CONSOLE, "/console/secret is not encrypted with this installation's KMS key"),
])
def test_settings_of_the_console_that_cannot_work_stop_the_deployment(answers: dict[str, Any], parameters: dict[str, str], expected: str | None) -> None:
    found = check({**connected(), **answers}, **parameters)
    assert [(each.stops, expected in each.what) for each in found] == [(True, True)] if expected else found == []


def test_what_can_only_follow_the_deployment_does_not_stop_it() -> None:
    first = check(secrets(), **{**GITHUB, "GitHubWebhookSecretParameter": "/missing"})
    assert [each.stops for each in first] == [False, False] and "after the deployment" in first[0].advice and "github-app --key FILE" in first[1].advice
    assert [each.stops for each in check(connected("PendingImport"), **GITHUB)] == [False]


def test_a_region_that_is_not_enabled_is_named() -> None:
    def identity() -> Any:
        raise error("InvalidClientTokenId")
    aws = Aws({"sts.get_caller_identity": identity})
    home = SimpleNamespace(get_caller_identity=lambda: {})
    session = SimpleNamespace(region_name="eu-south-2", client=lambda service, region_name=None: home if region_name else aws.client(service))
    found = access.credentials(Account(session, 0))
    assert found and "valid in us-east-1" in found.what and "enable-region --region-name eu-south-2" in found.advice


def test_missing_rights_for_the_image_are_named_before_the_first_deployment() -> None:
    found, = check(forbidding("ecr:PutImage"), image={"engines": [{"name": "opentofu", "version": "1.12.6"}]})
    assert "cannot push the runner image: it is missing ecr:PutImage on" in found.what and not found.stops


def test_zones_without_fargate_are_found() -> None:
    zones = {"ec2.describe_availability_zones": {"AvailabilityZones": [
        {"ZoneName": "us-west-1a", "ZoneId": "usw1-az2"}, {"ZoneName": "us-west-1b", "ZoneId": "usw1-az1"}, {"ZoneName": "us-west-1c", "ZoneId": "usw1-az3"}]}}
    problem, = check(zones, region="us-west-1")
    assert "Fargate is not available in us-west-1a" in problem.what and problem.stops
    given = {"ec2.describe_subnets": {"Subnets": [{"SubnetId": "subnet-1", "VpcId": "vpc-1", "AvailabilityZoneId": "usw1-az2"}]}}
    assert "zone without Fargate" in check(given, region="us-west-1", VpcId="vpc-1", Subnets="subnet-1")[0].what
    assert set(network.FARGATE_ZONES) == {"ap-northeast-1", "cn-north-1", "us-west-1"}


@pytest.mark.parametrize("parameters", [{}, {"VpcId": "vpc-1", "Subnets": "subnet-1"}])
@pytest.mark.parametrize(("architecture", "zone", "stopped"), [("arm64", "use1-az3", True), ("arm64", "use1-az2", False), ("x86_64", "use1-az3", False)])
def test_a_release_for_arm_is_kept_out_of_the_zone_without_it(parameters: dict[str, str], architecture: str, zone: str, stopped: bool) -> None:
    subnets = [{"SubnetId": "subnet-1", "VpcId": "vpc-1", "AvailabilityZoneId": zone}] if parameters else []
    aws = Aws({"ec2.describe_subnets": {"Subnets": subnets}, "ec2.describe_availability_zones": {"AvailabilityZones": [
        {"ZoneName": "us-east-1a", "ZoneId": "use1-az1"}, {"ZoneName": "us-east-1b", "ZoneId": zone}]}})
    settings = dataclasses.replace(SETTINGS, parameters=SETTINGS.parameters | parameters)
    found = checks.check(Account(SimpleNamespace(region_name="us-east-1", client=aws.client), 0), settings, TEMPLATE, DEFINITION, architecture=architecture)
    assert ["use1-az3" in each.what for each in found if each.stops] == [True] * stopped


def test_an_existing_stack_is_not_in_its_own_way() -> None:
    names = read(TEMPLATE.read_text())["Resources"]
    resources = [{"LogicalResourceId": name, "PhysicalResourceId": name, "ResourceStatus": "CREATE_COMPLETE"} for name in names]
    taken = {"dynamodb.list_tables": {"TableNames": ["plangate"]}, "ec2.describe_vpcs": {"Vpcs": [{}] * 20},
             "cloudformation.list_stack_resources": {"StackResourceSummaries": resources}}
    assert check({**stack("UPDATE_COMPLETE"), **taken}) == []
    # A creation that failed at the table: its name is in the way.
    resources[:] = [each for each in resources if each["LogicalResourceId"] != "MainTable"]
    assert "AWS::DynamoDB::Table plangate\n" in check({**stack("CREATE_FAILED"), **taken})[0].what


def test_engine_files_are_compared_with_the_settings(tmp_path: pathlib.Path) -> None:
    (tmp_path / "tofu").write_text("#!/bin/sh")
    engine = {"name": "opentofu", "version": "1.11.4", "file": str(tmp_path / "tofu"), "sha256": "0" * 64}
    shop = {"shop": {"engine": {"name": "terraform", "version": "1.11.4"}}}
    found = check(image={"engines": [engine, {**engine, "file": "engines/none"}, {**engine, "sha256": digest(tmp_path / "tofu")}]}, workspaces=shop)
    assert not any(each.stops for each in found)
    for expected in ("but the settings file has 0000", "engines/none does not exist", "not a binary for 64-bit Linux", "`shop` uses terraform 1.11.4"):
        assert any(expected in each.what for each in found), expected


def test_an_engine_that_needs_a_loader_is_noted_until_the_settings_have_it(tmp_path: pathlib.Path) -> None:
    file = linked.with_loader(tmp_path)
    engines = [{"name": "opentofu", "version": "1.11.5", "file": file, "sha256": digest(file)}]
    for programs, noted in [([], True), ([{"path": linked.LOADER}], False)]:
        assert any(linked.LOADER in each.what for each in check(image={"engines": engines, "programs": programs})) == noted


def test_every_kind_of_resource_has_its_permission_and_every_fixed_name_its_check() -> None:
    resources = read(TEMPLATE.read_text())["Resources"].values()
    assert {each["Type"].split("::")[1] for each in resources} | {"CloudFormation"} == {service for service, _, _ in access.RIGHTS} - {"Dashboard"}
    for kind, (field, _) in NAMED.items():
        assert any(each["Type"] == kind and field in each["Properties"] for each in resources), kind
    retained = {each["Type"] for each in resources if each.get("DeletionPolicy") == "Retain"}
    assert retained - set(NAMED) == {"AWS::KMS::Key", "AWS::S3::BucketPolicy"}, "they have no name of their own"
