"""What the roles of a workspace cannot reach, with the widest policies of AWS attached."""

import pytest

from deploy import control_planes, prices, workspace_access
from deploy.account import Account
from deployed import ACCOUNT, OURS, REGION, ROOT
from local.stack import refused

pytestmark = pytest.mark.xdist_group("isolation")
WIDE, MANAGER = "ws-aaaaaaaaaaaaaaaa", "ws-bbbbbbbbbbbbbbbb"
SECRET, EVENT = "/chat/app/signing-secret", "events/isolation.json"
POWER_USER = "ws-9999999999999999"
# The policies that the installer offers. Plans read all secrets and all data.
OFFERED = {WIDE: workspace_access.SUGGESTED_POLICY, MANAGER: workspace_access.SUGGESTED_POLICY, POWER_USER: "PowerUserAccess"}
ROLES = [f"plangate-{workspace}-{phase}" for workspace in OFFERED for phase in ("plan", "apply")]


@pytest.fixture(scope="module")
def wide(gate):
    account = Account(gate.stack.session())
    found = control_planes.find(account, "plangate")[0]
    assert gate.outputs["ApiId"] in found.apis
    found.parameters["SlackSigningSecretParameter"] = SECRET
    for workspace, policy in OFFERED.items():
        manages = "ENABLED" if workspace == MANAGER else "DISABLED"
        gate._workspace(workspace, GateName="plangate", ManagesGate=manages, PlanReadArns="*",
                        **control_planes.denials(account, [found], manages == "ENABLED"),
                        **workspace_access.role_parameters("aws", ACCOUNT, workspace_access.aws_policy("aws", policy), ["*"]))
    ssm = gate.stack.client("ssm")
    for name in (SECRET, "/shop/setting", f"/plangate/{OURS}/default-key"):
        ssm.put_parameter(Name=name, Value="x", Type="SecureString")
    open_key = gate.stack.client("kms").create_key()["KeyMetadata"]["Arn"]
    ssm.put_parameter(Name=f"/plangate/{OURS}/careless", Value="x", Type="SecureString", KeyId=open_key)
    gate.client("plangate-archive", "s3").put_object(Bucket=gate.outputs["ArchiveBucket"], Key=EVENT, Body=b"{}", IfNoneMatch="*")
    return gate


@pytest.mark.parametrize("role", ROLES)
def test_no_policy_opens_the_data_of_the_control_plane_or_of_another_workspace(wide, role):
    s3, ssm, dynamodb, logs = (wide.client(role, service) for service in ("s3", "ssm", "dynamodb", "logs"))
    assert s3.get_object(Bucket="code", Key="release/run.asl.json"), "the policy works"
    assert ssm.get_parameters_by_path(Path="/shop", WithDecryption=True)["Parameters"]
    assert refused(s3.get_object, Bucket=wide.outputs["ArchiveBucket"], Key=EVENT)
    assert refused(s3.delete_object, Bucket=wide.ours["StateBucket"], Key="state/other")
    assert refused(s3.put_object, Bucket=wide.outputs["ExchangeBucket"], Key=prices.KEY, Body=b"{}")
    for table in (wide.outputs["Table"], wide.outputs["AuditTable"]):
        assert refused(dynamodb.scan, TableName=table)
        assert refused(dynamodb.get_item, TableName=table, Key={"pk": {"S": "x"}, "sk": {"S": "x"}})
    for group in ("/plangate/runner", "/plangate/functions", "/plangate/access", f"/plangate/review/{OURS}"):
        assert refused(logs.filter_log_events, logGroupName=group)
    for name in (SECRET, f"/plangate/{OURS}/careless", f"/plangate/{OURS}/default-key", "/slack/bot-token"):
        assert refused(ssm.get_parameters, Names=[name], WithDecryption=True), name
    for path in ("/", "/chat", "/chat/app/", "/plangate", f"/plangate/{OURS}"):
        assert refused(ssm.get_parameters_by_path, Path=path, Recursive=True), path
    execution = f"arn:aws:states:{REGION}:{ACCOUNT}:execution:plangate-applicable:run-1"
    assert refused(wide.client(role, "stepfunctions").get_execution_history, executionArn=execution)
    assert refused(wide.client(role, "lambda").invoke, FunctionName="plangate-api", InvocationType="DryRun")
    for queue in wide.stack.client("sqs").list_queues(QueueNamePrefix="plangate-")["QueueUrls"]:
        assert refused(wide.client(role, "sqs").receive_message, QueueUrl=queue), queue


@pytest.mark.parametrize("workspace", [WIDE, MANAGER])
def test_only_a_workspace_that_manages_plangate_reaches_its_resources(wide, workspace):
    s3, dynamodb, iam = (wide.client(f"plangate-{workspace}-apply", service) for service in ("s3", "dynamodb", "iam"))
    calls = [refused(s3.list_objects_v2, Bucket=wide.outputs["ArchiveBucket"]), refused(s3.get_bucket_versioning, Bucket=wide.ours["StateBucket"]),
             refused(dynamodb.describe_table, TableName=wide.outputs["Table"]),
             refused(iam.tag_role, RoleName=f"plangate-{workspace}-plan", Tags=[{"Key": "team", "Value": "x"}]),
             refused(wide.client(f"plangate-{workspace}-apply", "lambda").update_function_configuration, FunctionName="plangate-page", Description="x")]
    assert calls == [workspace == WIDE] * 5


def test_a_control_plane_cannot_call_the_review_function_of_another(gate):
    other = "ws-cccccccccccccccc"
    gate.stack.deploy(ROOT / "infra/workspace.yaml", other, {
        "WorkspaceId": other, "GateName": "other", "ExchangeBucket": f"other-exchange-{ACCOUNT}-{REGION}", "DocumentKeyArn": gate.outputs["DocumentKeyArn"],
        "ReviewerCodeBucket": "code", "ReviewerCodePrefix": "release"})
    for role in ("plangate-review", "plangate-test-reviewer"):
        call = gate.client(role, "lambda").invoke
        assert [refused(call, FunctionName=f"plangate-review-{each}", InvocationType="DryRun") for each in (OURS, other)] == [False, True]


def test_a_stack_that_is_told_of_no_secrets_is_denied_those_at_the_documented_place(gate):
    gate._workspace("ws-dddddddddddddddd", PlanPolicyArns="arn:aws:iam::aws:policy/ReadOnlyAccess")
    gate.stack.client("ssm").put_parameter(Name="/slack/default-key", Value="x", Type="SecureString")
    assert refused(gate.client("plangate-ws-dddddddddddddddd-plan", "ssm").get_parameter, Name="/slack/default-key", WithDecryption=True)
