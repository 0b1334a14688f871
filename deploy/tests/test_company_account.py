"""An account of a company: its quotas, and the policies of its organization."""

import os
from types import SimpleNamespace

import pytest

from company import make_certificates, organization_policy
from deploy import DeployError, stack_parameters
from deploy.account import Account
from deploy.places import ROOT
from deploy.preflight import checks, quotas, uploads
from deploy.template import Template
from local.stack import REGION, Stack
from test_preflight import NUMBER, Aws, check, error

WORKSPACE = (ROOT / "infra/workspace.yaml").read_text()


def templates(count, spec, parameters):
    return [Template(WORKSPACE, stack_parameters.for_counting(spec, {"parameters": parameters}), NUMBER, REGION, "aws")] * count


def account(stacks=0, **answers):
    summaries = [{"StackStatus": "CREATE_COMPLETE"}] * stacks + [{"StackStatus": "DELETE_COMPLETE"}] * 5000
    aws = Aws({"cloudformation.list_stacks": {"StackSummaries": summaries},
               "cloudformation.describe_account_limits": {"AccountLimits": [{"Name": "StackLimit", "Value": 2000}]}, **answers})
    return Account(SimpleNamespace(region_name=REGION, client=aws.client), 0)


MIGRATED = {"AdoptPrincipalArns": "a", "BreakGlassPrincipalArns": "b"}
TARGET = {"estate": {"plan_role": "p", "apply_role": "a"}}


@pytest.mark.parametrize(("count", "spec", "parameters", "stacks", "expected"), [
    (495, {}, {}, 0, []),
    (500, {}, {}, 0, ["L-FE177D64 --desired-value 1010"]),
    (400, TARGET, MIGRATED, 0, ["L-FE177D64 --desired-value 1610", "L-E95E4862 --desired-value 2010"]),
    (10, {}, {}, 1991, ["L-0485CB21 --desired-value 2001"])])
def test_new_workspaces_are_counted_against_the_quotas(count, spec, parameters, stacks, expected):
    found = quotas.new_stacks(account(stacks), templates(count, spec, parameters))
    assert [each.advice.partition("--quota-code ")[2] for each in found] == expected


def test_a_quota_that_cannot_be_read_hides_no_other_one():
    blind = account(**{"cloudformation.describe_account_limits": error("AccessDenied")})
    checks.require_room(blind, templates(5, {}, {}))
    with pytest.raises(DeployError):
        checks.require_room(blind, templates(500, {}, {}))


def test_the_network_and_the_authorities_of_the_functions_are_checked(tmp_path):
    def stops(stored, **parameters):
        return [each.stops for each in check({"ssm.get_parameter": stored}, TrustedAuthoritiesParameter="/company/ca", **parameters)]

    make_certificates(tmp_path, "IP:127.0.0.1")
    pem = (tmp_path / "authority.pem").read_text()
    right = {"Parameter": {"Type": "String", "Value": "\ufeff# Büro\r\n" + pem.replace("\n", "\r\n")}}
    assert stops(right, FunctionSubnets="subnet-1", FunctionSecurityGroups="sg-1") == []
    assert stops({"Parameter": {"Type": "String", "Value": "\ufeff" + pem}}) == []
    assert stops(right, FunctionSubnets="subnet-1") == [True]
    for wrong in (error("ParameterNotFound"), {"Parameter": {"Type": "String", "Value": "ca.pem"}}, {"Parameter": {"Type": "SecureString", "Value": pem}}):
        assert stops(wrong) == [True]


@pytest.mark.stack
def test_the_preflight_names_the_exemption_that_an_upload_needs():
    with Stack.start(f"uploads-{os.getpid()}") as stack, pytest.MonkeyPatch.context() as patch:
        for name, value in stack.environment().items():
            patch.setenv(name, value)
        own, policy, s3 = Account.of(REGION, 0), stack.directory / "organization-policy", stack.client("s3")
        bucket = own.code_bucket("gate")

        policy.write_text(organization_policy("NameTheEncryption"))
        uploads.require(own, "gate")
        assert not s3.list_object_versions(Bucket=bucket).get("Versions")
        with pytest.raises(s3.exceptions.ClientError, match="AccessDenied"):
            s3.put_object(Bucket=bucket, Key="unnamed", Body=b"")

        policy.write_text(organization_policy("OnlyKms"))
        with pytest.raises(DeployError, match="SSE-KMS"):
            uploads.require(own, "gate")
        default = {"SSEAlgorithm": "aws:kms", "KMSMasterKeyID": stack.client("kms").create_key()["KeyMetadata"]["Arn"]}
        s3.put_bucket_encryption(Bucket=bucket, ServerSideEncryptionConfiguration={"Rules": [{"ApplyServerSideEncryptionByDefault": default}]})
        uploads.require(own, "gate")
