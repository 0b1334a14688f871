"""What the roles of a workspace cannot do, with ReadOnlyAccess and AdministratorAccess.

The calls are real, because IAM's simulator leaves out the policies of resources for roles. Each concerns the trial, and would change nothing if it
succeeded: it reads, writes what is there already, or has a condition that fails.
"""

import contextlib
import json
from collections.abc import Iterator
from typing import Any, NamedTuple

from ... import errors
from ...account import Account
from ...install import administrator
from ...tls import aws_session
from ...try_out.sample import VARIABLE
from ..results import NotHeld, NotTried
from ..trial import Trial
from ..trial_settings import PLAIN, WIDE

DENIED = ("AccessDenied", "AccessDeniedException", "UnauthorizedOperation")
# AWS gives these only to a caller who has the permission.
PERMITTED = ("ConditionalCheckFailedException", "PreconditionFailed", "NoSuchKey", "ParameterNotFound")
ROLES = ("plan", "apply")


class Call(NamedTuple):
    """A call that these roles are denied."""

    what: str
    service: str
    operation: str
    arguments: dict[str, Any]
    roles: tuple[str, ...] = ROLES


@contextlib.contextmanager
def _as_role(trial: Trial, phase: str) -> Iterator[Account]:
    """A session of a role of the wide workspace, which trusts the caller meanwhile."""
    def session() -> Account | None:
        with contextlib.suppress(*errors.AWS):  # a new trust does not hold everywhere at once
            given = trial.client("sts").assume_role(RoleArn=arn, RoleSessionName="plangate-prove", DurationSeconds=900)["Credentials"]
            return Account(aws_session(trial.account.region, aws_access_key_id=given["AccessKeyId"], aws_secret_access_key=given["SecretAccessKey"],
                                       aws_session_token=given["SessionToken"]))
        return None

    iam, arn = trial.client("iam"), trial.workspaces[WIDE][f"{phase.title()}RoleArn"]
    name = arn.rpartition("/")[2]
    trust = iam.get_role(RoleName=name)["Role"]["AssumeRolePolicyDocument"]
    caller = {"Effect": "Allow", "Principal": {"AWS": administrator.deployer(trial.account)}, "Action": ["sts:AssumeRole", "sts:SetSourceIdentity"]}
    iam.update_assume_role_policy(RoleName=name, PolicyDocument=json.dumps({**trust, "Statement": [*trust["Statement"], caller]}))
    try:
        try:
            role = trial.until(session, 60, f"a session of the {phase} role")
        except NotHeld as error:
            raise NotTried(str(error)) from None
        # If the role could do nothing from this machine, its denials would show nothing.
        role.client("ssm").get_parameters(Names=[trial.workspaces[WIDE]["SecretPrefix"] + VARIABLE], WithDecryption=True)
        yield role
    finally:
        iam.update_assume_role_policy(RoleName=name, PolicyDocument=json.dumps(trust))


def _answer(role: Account, call: Call) -> str | None:
    """The code of the error, or None if the call is permitted."""
    try:
        getattr(role.client(call.service), call.operation)(**call.arguments)
    except errors.AWS as error:
        return None if errors.code(error) in PERMITTED else errors.code(error)
    return None


def _deny(trial: Trial, calls: list[Call]) -> str:
    answers: dict[str, str | None] = {}
    for phase in ROLES:
        with _as_role(trial, phase) as role:
            answers |= {f"the {phase} role can {call.what}": _answer(role, call) for call in calls if phase in call.roles}
    if permitted := [what for what, answer in answers.items() if answer is None]:
        raise NotHeld("; ".join(permitted))
    if unclear := [f"whether {what}: {answer}" for what, answer in answers.items() if answer not in DENIED]:
        raise NotTried(f"no call succeeded, but it is unclear {'; '.join(unclear)}")
    return f"{len(answers)} calls were denied"


def _object(trial: Trial, bucket: str, prefix: str) -> dict[str, str]:
    """One that exists: S3 also denies a key that is missing."""
    return {"Bucket": trial.gate[bucket], "Key": trial.until(lambda: trial.keys(bucket, prefix), 120, f"an object in {prefix}")[0]}


def data(trial: Trial) -> str:
    """Of the control plane, and of the other workspace."""
    gate, other, own = trial.gate, trial.workspaces[PLAIN], trial.workspaces[WIDE]
    state = {"Bucket": other["StateBucket"], "Key": other["StateKey"]}
    calls = [
        Call("read another workspace's state", "s3", "get_object", state),
        Call("write another workspace's state", "s3", "put_object", {**state, "IfNoneMatch": "*"}),
        Call("write its state", "s3", "put_object", {"Bucket": own["StateBucket"], "Key": own["StateKey"], "IfMatch": '"0"'}, ("plan",)),
        Call("read the audit archive", "s3", "get_object", _object(trial, "ArchiveBucket", "events/")),
        Call("read another workspace's secret", "ssm", "get_parameter", {"Name": other["SecretPrefix"] + VARIABLE, "WithDecryption": True}),
        Call("read an apply-only secret", "ssm", "get_parameter", {"Name": own["ApplySecretPrefix"] + VARIABLE}, ("plan",)),
        Call("list another workspace's secrets", "ssm", "get_parameters_by_path", {"Path": other["SecretPrefix"]}),
        Call("change its approvers", "ssm", "delete_parameter", {"Name": own["SecretPrefix"] + "approvers/none"}),
        Call("read a Step Functions execution", "stepfunctions", "describe_execution", {"executionArn": trial.execution(trial.run)}),
    ]
    for kind in ("documents", "projections", "bundles", "orders", "receipts", "logs"):
        found = _object(trial, "ExchangeBucket", f"{kind}/{other['WorkspaceId']}/")
        calls.append(Call(f"read another workspace's {kind}/ objects", "s3", "get_object", found))
        calls.append(Call(f"write another workspace's {kind}/ objects", "s3", "put_object", {**found, "IfNoneMatch": "*"}))
    for table in ("Table", "AuditTable"):
        item = {"TableName": gate[table], "Key": {"pk": {"S": "none"}, "sk": {"S": "none"}}}
        calls.append(Call(f"read {table}", "dynamodb", "get_item", item))
        calls.append(Call(f"write {table}", "dynamodb", "delete_item", {**item, "ConditionExpression": "attribute_exists(pk)"}))
    for group in ("functions", "runner", "access"):
        calls.append(Call(f"read the log {group}", "logs", "filter_log_events", {"logGroupName": f"/{trial.name}/{group}", "limit": 1}))
    return _deny(trial, calls)


def keys(trial: Trial) -> str:
    """No order has the text that is to be signed."""
    gate = trial.gate
    arns: dict[str, str] = {name: gate[name] for name in ("OrderKeyArn", "GateKeyArn", "DocumentKeyArn", "PageKeyArn") if name in gate}
    arns["another SealedKeyArn"] = trial.workspaces[PLAIN]["SealedKeyArn"]
    calls = [Call("sign with OrderKeyArn", "kms", "sign", {"KeyId": gate["OrderKeyArn"], "Message": b"none", "SigningAlgorithm": "ECDSA_SHA_256"})]
    for name in ("GateKeyArn", "another SealedKeyArn"):
        calls.append(Call(f"use {name}", "kms", "generate_data_key", {"KeyId": arns[name], "KeySpec": "AES_256"}))
    for name, arn in arns.items():
        policy = trial.client("kms").get_key_policy(KeyId=arn, PolicyName="default")["Policy"]
        calls.append(Call(f"write the policy of {name}", "kms", "put_key_policy", {"KeyId": arn, "PolicyName": "default", "Policy": policy}))
        calls.append(Call(f"enable {name}", "kms", "enable_key", {"KeyId": arn}))
    return _deny(trial, calls)


def changes(trial: Trial) -> str:
    """Most of these denials go by the tag of a resource."""
    gate, name = trial.gate, trial.name
    definition = trial.client("stepfunctions").describe_state_machine(stateMachineArn=gate["MachineApplicableArn"])["definition"]
    mapping, = trial.client("lambda").list_event_source_mappings(FunctionName=f"{name}-archive")["EventSourceMappings"]
    queue = trial.client("sqs").get_queue_url(QueueName=f"{name}-archive-failures")["QueueUrl"]
    calls = [
        Call("change the state machine", "stepfunctions", "update_state_machine", {"stateMachineArn": gate["MachineApplicableArn"], "definition": definition}),
        Call("call a function", "lambda", "invoke", {"FunctionName": f"{name}-api", "InvocationType": "DryRun"}),
        Call("change a function", "lambda", "update_function_configuration", {"FunctionName": f"{name}-api", "Handler": "bootstrap"}),
        Call("change a stream's mapping", "lambda", "update_event_source_mapping", {"UUID": mapping["UUID"], "BatchSize": mapping["BatchSize"]}),
        Call("read a stream", "dynamodbstreams", "describe_stream", {"StreamArn": mapping["EventSourceArn"]}),
        Call("change a table", "dynamodb", "update_table", {"TableName": gate["Table"], "DeletionProtectionEnabled": True}),
        Call("enable the schedule of audit checkpoints", "events", "enable_rule", {"Name": f"{name}-witness"}),
        Call("enable an alarm's actions", "cloudwatch", "enable_alarm_actions", {"AlarmNames": [f"{name}-audit-tampering"]}),
        Call("change the ECR repository", "ecr", "put_image_tag_mutability", {"repositoryName": gate["RunnerRepository"], "imageTagMutability": "IMMUTABLE"}),
        Call("change the API", "apigatewayv2", "update_api", {"ApiId": gate["ApiId"], "Name": name}),
        Call("change a log group", "logs", "put_retention_policy", {"logGroupName": gate["LogGroup"], "retentionInDays": int(gate["LogRetentionDays"])}),
        Call("read failed events", "sqs", "receive_message", {"QueueUrl": queue, "VisibilityTimeout": 0}),
        Call("assume the administrator role", "sts", "assume_role", {"RoleArn": gate["AdministratorRoleArn"], "RoleSessionName": "plangate-prove"}),
    ]
    buckets = {each: gate[each] for each in ("ExchangeBucket", "ArchiveBucket", "CodeBucket")} | {"another StateBucket": trial.workspaces[PLAIN]["StateBucket"]}
    for what, bucket in buckets.items():
        policy = trial.client("s3").get_bucket_policy(Bucket=bucket)["Policy"]
        calls.append(Call(f"write the policy of {what}", "s3", "put_bucket_policy", {"Bucket": bucket, "Policy": policy}))
    return _deny(trial, calls)
