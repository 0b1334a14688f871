"""What an update of the control plane does besides its change set, and how errors of AWS end a command."""

from unittest import mock

import botocore.exceptions
import pytest

from deploy import DeployError, changes, errors, gate, template
from deploy.account import Account
from deploy.install.installation import Installation
from deploy.release import ROOT
from deploy.settings import Settings


def test_the_settings_of_each_route_that_is_switched_off_are_deleted():
    resources = template.read((ROOT / "infra/gate.yaml").read_text())["Resources"]
    limited = resources["ApiStage"]["Properties"]["RouteSettings"]
    optional = {name: key for name, each in resources.items() if (key := each.get("Properties", {}).get("RouteKey")) in limited}
    assert optional
    for name, key in optional.items():
        account, listed = mock.MagicMock(), [{"LogicalResourceId": each, "Action": "Remove" if each == name else "Modify"} for each in optional]
        with mock.patch.object(changes, "execute", return_value={"Outputs": [{"OutputKey": "ApiId", "OutputValue": "api"}]}):
            gate.carry_out(account, changes.ChangeSet("plangate", "id", False, listed, {}, {}))
        account.client().delete_route_settings.assert_called_once_with(ApiId="api", StageName="$default", RouteKey=key)


@pytest.mark.parametrize("kind", ["AWS::DynamoDB::Table", "AWS::S3::Bucket", "AWS::KMS::Key"])
def test_make_install_replaces_no_table_bucket_or_key(kind):
    change = {"LogicalResourceId": "Data", "ResourceType": kind, "Action": "Modify", "Replacement": "True"}
    with pytest.raises(DeployError, match="Data would be replaced"):
        Installation.refuse(mock.Mock(), changes.ChangeSet("plangate", "id", False, [change], {}, {}), [])


@pytest.mark.parametrize(("token", "expected"), [("/slack/token", "10"), ("", None)])
def test_an_installation_with_slack_keeps_its_limit(token, expected):
    before = [{"ParameterKey": "SlackBotTokenParameter", "ParameterValue": token}, {"ParameterKey": "SlackConcurrency", "ParameterValue": "10"}]
    deployment = gate.Deployment(mock.MagicMock(), Settings("eu-central-1", "plangate", {}, {}, {}, {}), mock.MagicMock(folder=ROOT / "infra"))
    assert deployment.parameters({"Parameters": before}, []).get("SlackConcurrency") == expected


@pytest.mark.parametrize(("error", "advice"), [
    *((botocore.exceptions.ClientError({"Error": {"Code": code}}, "Call"), advice) for code, advice in (
        ("ExpiredToken", "Sign in"), ("AccessDenied", "Allow Call"), ("Throttling", "Wait"), ("LimitExceeded", "Ask for"), ("New", "Look"))),
    (botocore.exceptions.NoCredentialsError(), "Sign in"), (botocore.exceptions.ReadTimeoutError(endpoint_url="x"), "Check your network")])
def test_an_error_of_aws_is_a_message_with_a_next_step(error, advice):
    with pytest.raises(SystemExit, match=f"error: .*\n=> {advice}"):
        errors.reported(mock.Mock(side_effect=error))


def test_a_profile_of_aws_login_without_a_session_asks_for_one(tmp_path):
    (tmp_path / "config").write_text("[default]\nlogin_session = arn:aws:iam::111122223333:user/alice\n")
    variables = {"HOME": str(tmp_path), "AWS_CONFIG_FILE": str(tmp_path / "config"), "AWS_EC2_METADATA_DISABLED": "true"}
    with mock.patch.dict("os.environ", variables, clear=True), pytest.raises(SystemExit, match="=> Sign in again .`aws login`"):
        errors.reported(lambda: Account.of("eu-central-1").session.get_credentials().get_frozen_credentials())
