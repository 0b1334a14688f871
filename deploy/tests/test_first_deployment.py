"""The first deployment, above all after it has failed, with a CloudFormation that is an object of this test."""

import json
import pathlib
from types import SimpleNamespace
from typing import Any
from unittest import mock

import pytest

import deploy.onboard
from deploy import DeployError, changes
from deploy.account import Account
from deploy.destroy import destroy
from deploy.install.installation import Installation
from deploy.release import Release
from deploy.settings import Settings
from deploy.try_out.workspace import take_in

STACK = "plangate"
PARAMETERS = [{"ParameterKey": name, "ParameterValue": value} for name, value in (("GateName", STACK), ("RecordFormat", "9"),
                                                                                    ("AdministratorRoleArn", "the administrator"))]
OUTPUTS = {name: f"the {name}" for name in ("ApiUrl", "Table", "AuditTable", "ExchangeBucket", "ArchiveBucket", "TaskDefinition")}
TEMPLATE = """
Resources:
  MainTable: {Type: AWS::DynamoDB::Table, DeletionPolicy: Retain, Properties: {TableName: !Sub "${GateName}-main"}}
  AuditTable: {Type: AWS::DynamoDB::Table, DeletionPolicy: Retain}
  GateKey: {Type: AWS::KMS::Key, DeletionPolicy: Retain, Properties: {KeyPolicy: {Statement: [!If [HasAlarms, {Sid: Alarms}, !Ref AWS::NoValue]]}}}
  Cluster: {Type: AWS::ECS::Cluster}
"""
# The creation failed at AuditTable. CloudFormation lists a resource without a physical id if it was never created.
RESOURCES = [
    {"LogicalResourceId": "MainTable", "ResourceType": "AWS::DynamoDB::Table", "PhysicalResourceId": "plangate-main", "ResourceStatus": "CREATE_COMPLETE"},
    {"LogicalResourceId": "AuditTable", "ResourceType": "AWS::DynamoDB::Table", "ResourceStatus": "CREATE_FAILED"},
    {"LogicalResourceId": "GateKey", "ResourceType": "AWS::KMS::Key", "PhysicalResourceId": "key-1", "ResourceStatus": "DELETE_COMPLETE"},
    {"LogicalResourceId": "Cluster", "ResourceType": "AWS::ECS::Cluster", "PhysicalResourceId": "plangate", "ResourceStatus": "CREATE_COMPLETE"},
]
ADDED = {"Action": "Add", "LogicalResourceId": "AuditTable", "ResourceType": "AWS::DynamoDB::Table"}


class ClientError(Exception):
    """An error of AWS."""


class CloudFormation:
    """One stack. Operations fail as long as `quota` is exceeded."""

    exceptions = SimpleNamespace(ClientError=ClientError)

    def __init__(self, status: str | None = None, outputs: dict[str, str] | None = None) -> None:
        self.status, self.outputs, self.quota = status, outputs or {}, "exceeded"
        self.changes: list[dict[str, Any]] = [ADDED]
        self.operations: list[tuple[str, bool]] = []
        self.kind = ""

    def describe_stacks(self, StackName: str) -> dict[str, Any]:
        if self.status is None:
            raise ClientError(f"Stack with id {StackName} does not exist")
        found = {"StackName": STACK, "StackId": "the id", "StackStatus": self.status, "Parameters": PARAMETERS}
        return {"Stacks": [found | ({"Outputs": [{"OutputKey": key, "OutputValue": value} for key, value in self.outputs.items()]} if self.outputs else {})]}

    def create_change_set(self, ChangeSetType: str, **_: Any) -> dict[str, str]:
        if self.status in ("ROLLBACK_COMPLETE", "ROLLBACK_FAILED"):
            raise ClientError("is in ROLLBACK_COMPLETE state and can not be updated")
        assert ChangeSetType == ("UPDATE" if self.status else "CREATE")
        self.kind = ChangeSetType
        return {"Id": "the change set"}

    def delete_change_set(self, **_: Any) -> None:
        self.operations.append(("discarded", False))

    def execute_change_set(self, ChangeSetName: str, DisableRollback: bool) -> None:
        assert self.changes, "an empty change set cannot be executed"
        self.operate(self.kind, DisableRollback)

    def describe_change_set(self, **_: Any) -> dict[str, str]:
        return {"ExecutionStatus": "EXECUTE_FAILED" if self.quota == "exceeded" else "EXECUTE_COMPLETE"}

    def update_stack(self, UsePreviousTemplate: bool, DisableRollback: bool, **_: Any) -> None:
        assert UsePreviousTemplate
        self.operate("RETRY", DisableRollback)

    def operate(self, kind: str, stays: bool) -> None:
        self.operations.append((kind, stays))
        done = "CREATE" if kind == "CREATE" else "UPDATE"
        if self.quota == "exceeded":
            self.status = f"{done}_FAILED" if stays else {"CREATE": "ROLLBACK_COMPLETE", "UPDATE": "UPDATE_ROLLBACK_COMPLETE"}[done]
        else:
            self.status, self.outputs = f"{done}_COMPLETE", OUTPUTS

    def delete_stack(self, **_: Any) -> None:
        self.status = "DELETE_COMPLETE"

    def get_template(self, **_: Any) -> dict[str, str]:
        return {"TemplateBody": TEMPLATE}

    def get_paginator(self, operation: str) -> Any:
        told = {"Status": "CREATE_COMPLETE", "Changes": [{"ResourceChange": each} for each in self.changes]}
        empty = {"Status": "FAILED", "StatusReason": "The submitted information didn't contain changes.", "Parameters": PARAMETERS}
        failed = {"LogicalResourceId": "AuditTable", "ResourceType": "AWS::DynamoDB::Table", "ResourceStatus": "CREATE_FAILED"}
        events = [failed | {"ResourceStatusReason": "the quota is exceeded"},
                  {"LogicalResourceId": STACK, "ResourceType": "AWS::CloudFormation::Stack", "ResourceStatus": "UPDATE_IN_PROGRESS"},
                  failed | {"ResourceStatusReason": "the reason of an earlier attempt"}]
        pages = {"describe_change_set": told if self.changes else empty, "describe_stack_events": {"StackEvents": events},
                 "list_stack_resources": {"StackResourceSummaries": RESOURCES}, "describe_stacks": {"Stacks": []}}
        return SimpleNamespace(paginate=lambda **_: [pages[operation]])


def account(cloudformation: CloudFormation) -> Account:
    """An account without Step Functions: a command that looks for runs of an incomplete stack fails."""
    s3 = SimpleNamespace(
        exceptions=SimpleNamespace(ClientError=ClientError), meta=SimpleNamespace(endpoint_url="https://s3.invalid"),
        head_object=lambda **_: {}, put_object=lambda **_: {}, get_bucket_tagging=lambda **_: {"TagSet": []}, put_bucket_tagging=lambda **_: {},
        get_bucket_encryption=lambda **_: {"ServerSideEncryptionConfiguration": {"Rules": [
            {"ApplyServerSideEncryptionByDefault": {"SSEAlgorithm": "AES256"}}]}})
    sts = SimpleNamespace(get_caller_identity=lambda: {"Account": "111122223333", "Arn": "arn:aws:iam::111122223333:user/deployer"})
    iam = SimpleNamespace(get_paginator=lambda _: SimpleNamespace(paginate=lambda **_: [{"Roles": ["the role of ECS"]}]))
    ssm = SimpleNamespace(get_parameters=lambda **_: {"Parameters": []})
    return Account(SimpleNamespace(region_name="eu-central-1"), 0, {"cloudformation": cloudformation, "s3": s3, "sts": sts, "iam": iam, "ssm": ssm},
                   secured={"plangate-code-111122223333-eu-central-1"})


@pytest.fixture
def release(tmp_path: pathlib.Path) -> Release:
    (tmp_path / "manifest.json").write_text(json.dumps({}))
    (tmp_path / "gate.yaml").write_text("Parameters:\n  RunnerEngines:\n    Type: String\n")
    return Release(tmp_path, {"version": "1.0.0", "revision": "abc", "architecture": "arm64", "files": {}})


SETTINGS = Settings("eu-central-1", STACK, {}, {}, {}, {"shop": {}})


def create(cloudformation: CloudFormation, release: Release) -> dict[str, str]:
    return Installation(account(cloudformation), SETTINGS, release, [], mock.Mock(), pathlib.Path()).create()


def test_the_installer_continues_after_a_failed_creation(release: Release) -> None:
    cloudformation = CloudFormation()
    with pytest.raises(DeployError, match="`plangate` is CREATE_FAILED\n  AuditTable: the quota is exceeded\n.*run the command again"):
        create(cloudformation, release)
    with pytest.raises(DeployError, match="`plangate` is UPDATE_FAILED") as error:
        create(cloudformation, release)
    assert "earlier attempt" not in str(error.value)
    cloudformation.quota = "raised"
    assert create(cloudformation, release) == OUTPUTS
    assert cloudformation.operations == [("CREATE", True), ("UPDATE", True), ("UPDATE", True)]


def test_the_installer_retries_if_neither_the_template_nor_a_parameter_has_changed(release: Release) -> None:
    cloudformation = CloudFormation("CREATE_FAILED")
    cloudformation.quota, cloudformation.changes = "raised", []
    assert create(cloudformation, release) == OUTPUTS
    assert cloudformation.operations == [("discarded", False), ("RETRY", True)]


def test_a_complete_stack_is_rolled_back_after_a_failed_update() -> None:
    cloudformation = CloudFormation("UPDATE_COMPLETE", OUTPUTS)
    with pytest.raises(DeployError, match="UPDATE_ROLLBACK_COMPLETE") as error:
        changes.execute(cloudformation, changes.make(cloudformation, STACK, "", {}, {}, 0), 0)
    assert cloudformation.operations == [("UPDATE", False)]
    assert "run the command again" not in str(error.value)


def test_nothing_is_replaced_in_an_incomplete_stack(release: Release) -> None:
    cloudformation = CloudFormation("CREATE_FAILED")
    cloudformation.changes = [{
        "Action": "Modify", "LogicalResourceId": "TaskDefinition", "ResourceType": "AWS::ECS::TaskDefinition", "Replacement": "True",
        "PolicyAction": "ReplaceAndRetain", "Details": [{"Target": {"Attribute": "Properties", "Name": "Memory"}}]}]
    with pytest.raises(DeployError, match=r"cannot replace resources before the stack is complete: TaskDefinition \(Memory\)"):
        create(cloudformation, release)
    assert cloudformation.operations == [("discarded", False)]


def test_a_creation_that_was_rolled_back_lists_the_kept_resources(release: Release) -> None:
    cloudformation = CloudFormation("ROLLBACK_COMPLETE")
    with pytest.raises(DeployError) as error:
        create(cloudformation, release)
    message = str(error.value)
    assert "aws cloudformation delete-stack --stack-name plangate\n" in message
    assert "aws dynamodb delete-table --table-name plangate-main" in message
    assert "key-1" not in message, "the rollback has deleted it"
    assert "None" not in message, "AuditTable was never created"


@pytest.mark.parametrize("status", ["CREATE_FAILED", "ROLLBACK_COMPLETE", "UPDATE_FAILED"])
def test_make_destroy_removes_an_incomplete_stack(status: str, capsys: pytest.CaptureFixture[str]) -> None:
    cloudformation = CloudFormation(status)
    assert destroy(account(cloudformation), SETTINGS, STACK) == {STACK: [("MainTable", "AWS::DynamoDB::Table", "plangate-main")]}
    assert cloudformation.status == "DELETE_COMPLETE"
    assert "aws dynamodb delete-table --table-name plangate-main" in capsys.readouterr().out


def test_a_workspace_needs_a_complete_stack(release: Release) -> None:
    with pytest.raises(DeployError, match="there is no complete stack `plangate`: run `plangate-install` first"):
        take_in(account(CloudFormation("CREATE_FAILED")), SETTINGS, release, "shop", "plangate")


@pytest.mark.parametrize(("named", "existing", "created"), [("default", [], ["default"]), ("default", ["default"], []), ("strict", [], [])])
def test_the_installer_creates_the_default_policy_if_it_is_missing(
        release: Release, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str], named: str, existing: list[str], created: list[str]) -> None:
    written: dict[str, list[dict[str, Any]]] = {"policy": [], "workspace": []}

    def ask(kind: str, verb: str, name: str = "", *_: str, stdin: str = "", missing: bool = False) -> dict[str, Any] | None:
        if verb == "new-id":
            return {"id": "ws-0123456789abcdef"}
        if verb == "list":
            return {"documents": []}
        if verb == "get":
            assert missing
            return {"document": {"id": name}} if name in existing else None
        written[kind].append(json.loads(stdin))
        return {}

    monkeypatch.setattr(deploy.stack_parameters, "derived", lambda *_: {})
    monkeypatch.setattr(deploy.onboard, "Administrator", lambda *_: SimpleNamespace(ask=ask, waiting=[]))
    (release.folder / "workspace.yaml").touch()
    names = ("DocumentKeyArn", "SecretPrefix", "StateBucket", "StateKey", "PlanRoleArn", "ApplyRoleArn", "SealedKeyArn")
    cloudformation = CloudFormation("CREATE_COMPLETE", OUTPUTS | {name: f"the {name}" for name in names})
    cloudformation.changes = []
    settings = Settings("eu-central-1", STACK, {}, {}, {}, {"shop": {"engine": {"name": "opentofu", "version": "1.11.6"}, "policy": named}})
    take_in(account(cloudformation), settings, release, "shop", "plangate", yes=True)
    assert [each["id"] for each in written["policy"]] == created
    assert all(each["spec"]["allow_revisions"] for each in written["policy"])
    assert [each["spec"]["policy"] for each in written["workspace"]] == [named]
    assert ("created the policy `default`" in capsys.readouterr().out) == bool(created)


def test_the_installer_stores_the_approvers_before_plangate_knows_the_workspace(release: Release, monkeypatch: pytest.MonkeyPatch) -> None:
    """Otherwise a run could be applied without a signature."""
    stored = []

    def ask(*arguments: str, **_: Any) -> dict[str, Any] | None:
        if arguments[0] == "approvers":
            pathlib.Path(arguments[2], "1.json").write_text("the list")
        if arguments[:2] == ("workspace", "put"):
            stored.append("workspace")
        return {"id": "ws-0123456789abcdef"} if arguments[1] == "new-id" else {"documents": []} if arguments[1] == "list" else None

    monkeypatch.setattr(deploy.stack_parameters, "derived", lambda *_: {})
    monkeypatch.setattr(deploy.onboard, "Administrator", lambda *_: SimpleNamespace(ask=ask, waiting=[]))
    (release.folder / "workspace.yaml").touch()
    names = ("DocumentKeyArn", "SecretPrefix", "StateBucket", "StateKey", "PlanRoleArn", "ApplyRoleArn", "SealedKeyArn")
    cloudformation = CloudFormation("CREATE_COMPLETE", OUTPUTS | {name: f"the {name}" for name in names})
    cloudformation.changes = []
    there = account(cloudformation)
    there.clients["ssm"] = SimpleNamespace(get_parameters=lambda **_: {"Parameters": []}, put_parameter=lambda Name, **_: stored.append(Name))
    workspace = {"engine": {"name": "opentofu", "version": "1.11.6"}, "policy": "strict", "approvers": {"people": {"ana": ["a key"], "ben": ["a key"]}}}
    take_in(there, Settings("eu-central-1", STACK, {}, {}, {}, {"shop": workspace}), release, "shop", "plangate", yes=True)
    assert stored == ["/plangate/ws-0123456789abcdef/approvers/1", "workspace"]


def test_the_status_of_the_update_before_is_not_taken_for_this_one() -> None:
    cloudformation = CloudFormation("UPDATE_COMPLETE")
    moments = iter([("AVAILABLE", "UPDATE_COMPLETE"), ("EXECUTE_IN_PROGRESS", "UPDATE_COMPLETE"), ("EXECUTE_FAILED", "UPDATE_ROLLBACK_COMPLETE")])

    def describe_change_set(**_: Any) -> dict[str, str]:
        execution, cloudformation.status = next(moments)
        return {"ExecutionStatus": execution}

    cloudformation.execute_change_set, cloudformation.describe_change_set = lambda **_: None, describe_change_set
    with pytest.raises(DeployError, match="UPDATE_ROLLBACK_COMPLETE"):
        changes.execute(cloudformation, changes.ChangeSet(STACK, "id", False, [ADDED], {}, {}), 0)


def answering(**pages: Any) -> CloudFormation:
    """A CloudFormation with these pages, or with an error in place of one."""
    def paginate(operation: str) -> list[Any]:
        if isinstance(pages[operation], Exception):
            raise pages[operation]
        return [pages[operation]]

    cloudformation = CloudFormation()
    cloudformation.get_paginator = lambda operation: SimpleNamespace(paginate=lambda **_: paginate(operation))
    return cloudformation


def test_the_reason_of_a_hook_is_shown() -> None:
    event = {"LogicalResourceId": "Api", "ResourceType": "AWS::ApiGatewayV2::Api", "ResourceStatus": "CREATE_IN_PROGRESS", "HookType": "Tower::Guard::Hook"}
    events = [event | {"HookStatus": "HOOK_COMPLETE_FAILED", "HookStatusReason": "the stage needs a log"},
              event | {"HookStatus": "HOOK_COMPLETE_SUCCEEDED", "HookStatusReason": "passed"}]
    assert changes.failures(answering(describe_stack_events={"StackEvents": events}), STACK) == ["Api: Tower::Guard::Hook: the stage needs a log"]


@pytest.mark.parametrize(("events", "details"), [
    ({"OperationEvents": [{"ValidationPath": "/Resources/MainTable", "ValidationStatusReason": "it exists"}, {}]}, "\n  /Resources/MainTable: it exists"),
    (ClientError("AccessDenied"), "")])
def test_the_details_of_an_early_validation_are_shown_if_they_can_be_read(events: Any, details: str) -> None:
    cloudformation = answering(describe_change_set={"Status": "FAILED", "StatusReason": "a validation failed"}, describe_events=events)
    with pytest.raises(DeployError, match=f"failed: a validation failed{details}$"):
        changes.make(cloudformation, STACK, "", {}, {}, 0)
