"""What the roles of a workspace get for its providers, with the widest policies of AWS attached."""

import base64
import json

import pytest

from deployed import ACCOUNT
from local.stack import SECOND_ACCOUNT, refused

pytestmark = pytest.mark.xdist_group("credentials")
MAPPING, OTHER = "ws-eeeeeeeeeeeeeeee", "ws-ffffffffffffffff"
PLAN, APPLY, BY_HAND = f"plangate-{MAPPING}-plan", f"plangate-{MAPPING}-apply", f"{MAPPING}-break-glass"
READER, WRITER = (f"arn:aws:iam::{SECOND_ACCOUNT}:role/{name}" for name in ("mapped-reader", "mapped-writer"))


def policy(**statement):
    return json.dumps({"Version": "2012-10-17", "Statement": [{"Effect": "Allow", **statement}]})


@pytest.fixture(scope="module")
def outputs(gate):
    for arn in (READER, WRITER):  # as roles often do, they trust a whole account
        trust = policy(Principal={"AWS": f"arn:aws:iam::{ACCOUNT}:root"}, Action=["sts:AssumeRole", "sts:SetSourceIdentity"])
        gate.stack.second_account().client("iam").create_role(RoleName=arn.rpartition("/")[2], AssumeRolePolicyDocument=trust)
    careless = gate.stack.client("iam").create_policy(
        PolicyName="careless", PolicyDocument=policy(Action=["sts:AssumeRole", "ssm:*", "kms:*"], Resource="*"))["Policy"]["Arn"]
    gate._workspace(OTHER, GateName="plangate", PlanPolicyArns=careless, ApplyPolicyArns=careless)
    return gate._workspace(MAPPING, GateName="plangate", PlanPolicyArns=careless, BreakGlassPrincipalArns=f"arn:aws:iam::{ACCOUNT}:root",
                           MappedPlanRoleArns=READER, MappedApplyRoleArns=WRITER, IdentityTokenAudiences="vault,api://azure")


def test_a_plan_cannot_assume_a_role_of_applies(gate, outputs):
    def assumes(role, arn, **more):
        return not refused(gate.client(role, "sts").assume_role, RoleArn=arn, RoleSessionName="run-1", **more)

    found = {role: [assumes(role, arn, SourceIdentity="run-1") for arn in (READER, WRITER)] for role in (PLAN, APPLY, BY_HAND)}
    assert found == {PLAN: [True, False], APPLY: [True, True], BY_HAND: [True, True]}
    assert not assumes(PLAN, WRITER)


def test_a_secret_for_applies_is_closed_to_plans_and_to_other_workspaces(gate, outputs):
    name = outputs["ApplySecretPrefix"] + "token"
    gate.stack.client("ssm").put_parameter(Name=name, Value="x", Type="SecureString", KeyId=outputs["SealedKeyArn"])
    roles = (PLAN, APPLY, BY_HAND, f"plangate-{OTHER}-plan", f"plangate-{OTHER}-apply")
    assert [role for role in roles if not refused(gate.client(role, "ssm").get_parameters, Names=[name], WithDecryption=True)] == [APPLY, BY_HAND]
    ssm = gate.client(PLAN, "ssm")
    assert refused(ssm.get_parameter, Name=name) and refused(ssm.get_parameter_history, Name=name)
    for path in ("/", "/plangate", outputs["ApplySecretPrefix"], outputs["ApplySecretPrefix"].rstrip("/")):
        assert refused(ssm.get_parameters_by_path, Path=path, Recursive=True), path


def test_each_role_gets_tokens_with_its_own_subject_for_the_named_audiences_alone(gate, outputs):
    for role, arn in ((PLAN, outputs["PlanRoleArn"]), (APPLY, outputs["ApplyRoleArn"])):
        ask = gate.client(role, "sts").get_web_identity_token
        token = ask(Audience=["api://azure"], SigningAlgorithm="RS256")["WebIdentityToken"]
        assert json.loads(base64.urlsafe_b64decode(token.split(".")[1] + "=="))["sub"] == arn
        assert refused(ask, Audience=["vault", "other"], SigningAlgorithm="RS256")
    assert refused(gate.client(f"plangate-{OTHER}-apply", "sts").get_web_identity_token, Audience=["vault"], SigningAlgorithm="RS256")


def test_the_inline_policies_of_each_role_fit_into_the_limit_of_iam(gate):
    workspace, name = "ws-gggggggggggggggg", "a" * 16
    gate._workspace(workspace, GateName=name, ExchangeBucket=f"{name}-exchange-{ACCOUNT}-ap-southeast-1")
    iam = gate.stack.client("iam")
    for role in (f"{name}-{workspace}-plan", f"{name}-{workspace}-apply"):
        documents = [iam.get_role_policy(RoleName=role, PolicyName=each)["PolicyDocument"] for each in iam.list_role_policies(RoleName=role)["PolicyNames"]]
        written = json.dumps(documents, separators=(",", ":")).replace("arn:aws:", "arn:aws-us-gov:")
        assert "NeverRecords" in written and len(written) <= 10_240
