"""Workspaces are denied the APIs and secrets of the region's control planes by name."""

from types import SimpleNamespace
from unittest import mock

import pytest

from deploy import DeployError, control_planes, stack_parameters
from deploy.account import Account
from deploy.install import installation
from deploy.install.workspaces import Workspace
from test_preflight import NUMBER, REGION, SETTINGS, Aws


def stack(name, status="UPDATE_COMPLETE", **more):
    parameters = {"GateName": name, "CodePrefix": "release", "RunnerRepository": f"{name}-runner", **more}
    return {"StackId": name, "StackStatus": status, "Parameters": [{"ParameterKey": key, "ParameterValue": value} for key, value in parameters.items()]}


def resources(StackName):
    return {"StackResourceSummaries": [{"ResourceType": "AWS::ApiGatewayV2::Api", "PhysicalResourceId": f"{StackName}{number}"} for number in (1, 2)]}


@pytest.fixture
def account():
    stacks = [stack("beside", SlackBotTokenParameter="/chat/token"), stack("plangate"), stack("gone", "DELETE_COMPLETE"), {"StackId": "shop"}]
    aws = Aws({"cloudformation.describe_stacks": {"Stacks": stacks}, "cloudformation.list_stack_resources": resources})
    return Account(SimpleNamespace(region_name=REGION, client=aws.client), 0)


@pytest.mark.parametrize(("manages", "apis"), [(False, ["beside1", "beside2", "plangate1", "plangate2"]), (True, ["beside1", "beside2"])])
def test_a_stack_names_each_api_and_secret_except_the_apis_that_its_workspace_manages(account, manages, apis):
    planes = control_planes.find(account, "plangate")
    pending = planes[0].parameters | {"GitLabTokenParameter": "/gitlab"}
    spec = {"manages_gate": manages, "state": {"key": "state/terraform.tfstate"}}
    found = stack_parameters.derived(account, pending, planes, spec, {})
    assert [arn.split("*")[1] for arn in found["GateResourceArns"].split(",") if ":apigateway:" in arn] == apis
    secrets = found["GateSecretArns"].replace(f"arn:aws:ssm:{REGION}:{NUMBER}:parameter", "")
    assert secrets == "/,/chat,/chat/,/chat/token,/gitlab"


@pytest.mark.parametrize(("previewed", "made_again"), [(["plangate1"], True), (["plangate1", "plangate2"], False)])
def test_an_update_that_adds_an_api_makes_the_change_sets_of_workspaces_again(account, previewed, made_again):
    one = installation.Installation(account, SETTINGS, None, [], None, None, [Workspace("shop", {}, "ws-1", change_set="previewed")],
                             [control_planes.ControlPlane({}, previewed)])
    one.stack, one.administrator = dict, lambda: SimpleNamespace(waiting=[], ask=lambda *_: {"documents": []})
    one.prepare = lambda workspace, _: setattr(workspace, "change_set", "new")
    with mock.patch.object(installation, "changes") as changes, mock.patch.object(installation.workspaces, "register"):
        one.all_workspaces()
    assert changes.execute.call_args.args[1] == ("new" if made_again else "previewed")


def test_copied_settings_do_not_take_the_secrets_of_another_control_plane(account):
    copied = {"SlackBotTokenParameter": "/chat/token", "RunnerRepository": "beside-runner"}
    with pytest.raises(DeployError, match="`beside` already uses the secrets that SlackBotTokenParameter specify, and would lose access"):
        control_planes.require_own_secrets(account, "fourth", copied, {})
    control_planes.require_own_secrets(account, "beside", copied, {})
    control_planes.require_own_secrets(account, "fourth", copied, deployed=copied)
    control_planes.require_own_secrets(account, "fourth", {**copied, "SlackBotTokenParameter": "/fourth/token"}, {})
