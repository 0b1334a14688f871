"""Checks credentials, the region, what the deployer may do, and the administrator role."""

import contextlib
import dataclasses
from collections.abc import Iterator
from typing import Any

import botocore.exceptions

from .. import calls, causes, errors, optional_parts
from ..account import Account
from .findings import ERRORS, Finding, Target, note

# A region that cannot be switched off, to find out whether credentials are valid at all.
HOME = "us-east-1"
# What the deployer needs: the service in the names of CloudFormation's resource types, a resource without `arn:PARTITION:`, and actions on it.
RIGHTS = (
    ("CloudFormation", "cloudformation:{region}:{account}:stack/{gate}/*", "CreateChangeSet ExecuteChangeSet"),
    ("Athena", "athena:{region}:{account}:workgroup/{gate}-audit", "CreateWorkGroup"),
    ("ApiGatewayV2", "apigateway:{region}::/apis", "POST"),
    ("CloudWatch", "cloudwatch:{region}:{account}:alarm:{gate}-errors-api", "PutMetricAlarm"),
    ("Dashboard", "cloudwatch::{account}:dashboard/{gate}", "PutDashboard"),
    ("DynamoDB", "dynamodb:{region}:{account}:table/{gate}", "CreateTable UpdateContinuousBackups UpdateTimeToLive"),
    ("EC2", "ec2:{region}:{account}:security-group/*", "CreateSecurityGroup"),
    ("ECS", "ecs:{region}:{account}:cluster/{gate}", "CreateCluster"),
    ("Events", "events:{region}:{account}:rule/{gate}-sweep", "PutRule PutTargets"),
    ("Glue", "glue:{region}:{account}:catalog", "CreateDatabase"),
    ("IAM", "iam::{account}:role/plangate/control/{gate}-api", "CreateRole PutRolePolicy AttachRolePolicy PassRole"),
    ("IAM", "iam::{account}:policy/plangate/control/{gate}-run-ender", "CreatePolicy"),
    ("KMS", "*", "CreateKey"),
    ("Lambda", "lambda:{region}:{account}:function:{gate}-api", "CreateFunction AddPermission"),
    ("Logs", "logs:{region}:{account}:log-group:/{gate}/functions", "CreateLogGroup PutRetentionPolicy"),
    ("S3", "s3:::{gate}-exchange-{account}-{region}", "CreateBucket PutBucketPolicy"),
    ("SNS", "sns:{region}:{account}:{gate}-alarms", "CreateTopic"),
    ("SQS", "sqs:{region}:{account}:{gate}-archive-failures", "CreateQueue"),
    ("StepFunctions", "states:{region}:{account}:stateMachine:{gate}-applicable", "CreateStateMachine"),
)
# The same for what the first installation does outside of CloudFormation. An OIDC provider can be left out, so it is checked with its repository.
OUTSIDE = (
    ("", "s3:::{gate}-code-{account}-{region}", "CreateBucket ListBucket PutBucketPolicy PutBucketVersioning PutBucketPublicAccessBlock"),
    ("", "s3:::{gate}-code-{account}-{region}/releases/*", "GetObject PutObject"),
    ("", "iam::{account}:role/{gate}-administrator", "CreateRole TagRole GetRole PutRolePolicy ListRolePolicies"),
    ("", "lambda:{region}:{account}:function:{gate}-configure", "InvokeFunction"),
    ("", "ssm:{region}:{account}:parameter/plangate/ws-0000000000000000/sample", "PutParameter DeleteParameter"),
)
# What deploy/container/ecr.py calls.
PUSH = "CreateRepository TagResource BatchCheckLayerAvailability InitiateLayerUpload UploadLayerPart CompleteLayerUpload PutImage"


def credentials(account: Account) -> Finding | None:
    """The problem with the credentials or with the region, if there is one."""
    try:
        account.caller  # noqa: B018 (asks AWS)
        return None
    except ERRORS as error:
        reason, cause = errors.told(error), causes.of_error(error)
    if cause.code in (causes.TLS, causes.PROXY):
        return Finding(f"AWS cannot be reached: {reason}", errors.advice(cause))
    session: Any = account.session
    with contextlib.suppress(*ERRORS):
        session.client("sts", region_name=HOME).get_caller_identity()
        return Finding(f"The region {account.region} rejects your credentials, which are valid in {HOME}: {reason}",
                       f"Correct `region` in the settings file, or enable the region: aws account enable-region --region-name {account.region}")
    return Finding(f"AWS does not accept your credentials: {reason}",
                   "Sign in again (`aws login` or `aws sso login`), or set AWS_PROFILE. "
                   "`aws sts get-caller-identity` has to print the account in which you want to deploy")


def _in_region(account: Account) -> list[dict[str, Any]]:
    return [{"ContextKeyName": "aws:RequestedRegion", "ContextKeyValues": [account.region], "ContextKeyType": "string"}]


def deployer(account: Account, stack: dict[str, Any] | None) -> str | None:
    """The role or user whose policies count for a stack. None for the root user, who has none."""
    caller, _, name = account.caller["Arn"].split(":", 5)[5].partition("/")
    if caller == "root":
        return None
    if role := (stack or {}).get("RoleARN"):
        return str(role)  # CloudFormation creates the resources with this role
    return str(account.client("iam").get_role(RoleName=name.split("/")[0])["Role"]["Arn"] if caller == "assumed-role" else account.caller["Arn"])


def denied(account: Account, source: str, actions: list[str], arn: str) -> list[dict[str, Any]]:
    """The results of IAM's simulator for the actions that it refuses."""
    told = account.client("iam").simulate_principal_policy(
        PolicySourceArn=source, ActionNames=actions, ResourceArns=[arn], ContextEntries=_in_region(account))["EvaluationResults"]
    # A condition about the request cannot be simulated. It may allow the real request.
    return [result for result in told if result["EvalDecision"] != "allowed" and not result.get("MissingContextValues")]


def simulated(result: dict[str, Any]) -> causes.Cause:
    """The denial in a result of IAM's simulator."""
    is_of_organization = not result.get("OrganizationsDecisionDetail", {}).get("AllowedByOrganizations", True)
    policy = causes.OF_ORGANIZATION[0] if is_of_organization else None
    return causes.Cause("iam:SimulatePrincipalPolicy", result["EvalDecision"], result["EvalActionName"], policy=policy)


def deployer_rights(target: Target) -> Iterator[Finding]:
    """Asks IAM whether the caller may create the resources that are missing."""
    account, source = target.account, deployer(target.account, target.stack)
    if source is None:
        return
    needed = {"CloudFormation", *(part for kind in target.new.values() for part in kind.split("::")[1:]), *([] if target.stack else [""])}
    missing: list[str] = []
    doubtful: list[str] = []
    optional: dict[str, list[str]] = {}
    for service, resource, actions in (*RIGHTS, *OUTSIDE):
        if service not in needed:
            continue
        place = resource.format(region=account.region, account=account.number, gate=target.gate)
        arn = place if place == "*" else f"arn:{account.partition}:{place}"
        prefix = "kms" if resource == "*" else resource.split(":")[0]
        for result in denied(account, source, [f"{prefix}:{action}" for action in actions.split()], arn):
            action, part = result["EvalActionName"], None if target.stack else optional_parts.of_service(service, target.settings.parameters)
            cause = simulated(result)
            (optional.setdefault(part, []) if part else doubtful if cause.policy else missing).append(f"{action} on {arn}")
            calls.note(cause if part or cause.policy else dataclasses.replace(cause, operation="check:deployer_rights"))
    for part, actions_of_part in optional.items():
        yield note("\n  ".join([f"The account may refuse {part}:", *actions_of_part]), "If it does, the installer leaves that part out")
    # IAM evaluates the conditions of an organization's policies without saying which values it lacked.
    if doubtful:
        yield note("\n  ".join(["A service control policy of your AWS organization may deny these actions:", *doubtful]),
                   f"If the deployment fails on these actions, ask the organization's administrators whether {account.region} and your role are allowed")
    if missing:
        yield Finding("\n  ".join([f"{source} is missing these permissions:", *missing]),
                      "Deploy with a role that is allowed to create everything in infra/gate.yaml (docs/reference/installer.md#permissions)")


def image_rights(target: Target) -> Iterator[Finding]:
    """Only a note, because somebody else may push the image. After the first deployment, the repository has shown that it works."""
    account = target.account
    if target.stack or not target.settings.image.get("engines") or (source := deployer(account, None)) is None:
        return
    arn = f"arn:{account.partition}:ecr:{account.region}:{account.number}:repository/{target.settings.repository}"
    if missing := [result["EvalActionName"] for result in denied(account, source, [f"ecr:{action}" for action in PUSH.split()], arn)]:
        yield note(f"{source} cannot push the runner image: it is missing {', '.join(missing)} on {arn}",
                   "`plangate-install` would fail when it pushes the image. Allow these actions first")


def administrator(target: Target) -> Iterator[Finding]:
    """The administrator role exists, may call the API, and the caller can assume it."""
    account, arn = target.account, target.template.values.get("AdministratorRoleArn")
    iam, documented = account.client("iam"), "docs/reference/installer.md#administrator-role"
    if not arn:
        yield Finding("The settings file has no `parameters.AdministratorRoleArn`.", f"Create the role, and set that parameter to its ARN ({documented})")
        return
    if arn.split(":")[4:5] != [account.number]:
        yield Finding(f"The administrator role {arn} is in another account, but plangate's API accepts only identities from the account in which it is "
                      "installed.",
                      f"Use a role in the account {account.number}. People from other accounts can assume it ({documented})")
        return
    try:
        found = iam.get_role(RoleName=arn.rsplit("/", 1)[-1])["Role"]["Arn"]
    except iam.exceptions.NoSuchEntityException:
        found = None
    if found != arn:
        yield Finding(f"The administrator role {arn} does not exist" + (f". A role with that name has the ARN {found}." if found else "."),
                      f"Create the role, or correct `parameters.AdministratorRoleArn`. Without this role, nobody can create a workspace ({documented})")
        return
    api = next((each["OutputValue"] for each in (target.stack or {}).get("Outputs", []) if each["OutputKey"] == "ApiId"), "0123456789")
    call = f"arn:{account.partition}:execute-api:{account.region}:{account.number}:{api}/$default/GET/v1/workspaces"
    told = iam.simulate_principal_policy(PolicySourceArn=arn, ActionNames=["execute-api:Invoke"], ResourceArns=[call],
                                         ContextEntries=_in_region(account))["EvaluationResults"]
    if any(each["EvalDecision"] != "allowed" for each in told):
        yield note(f"The administrator role {arn} is not allowed to call plangate's API, so it cannot create workspaces.",
                   f"Allow the role execute-api:Invoke before you create a workspace ({documented})")
    if account.caller["Arn"].split(":")[5].split("/")[:2] == ["assumed-role", arn.rsplit("/", 1)[-1]]:
        return
    try:
        account.client("sts").assume_role(RoleArn=arn, RoleSessionName="plangate-check", DurationSeconds=900)
    except botocore.exceptions.ClientError as error:
        yield note(f"You cannot assume the administrator role: {errors.told(error)}",
                   f"Trust {account.caller['Arn']} in the role's trust policy, or have someone who can assume the role run `plangate-install` ({documented})")
