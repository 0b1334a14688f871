"""What `make onboard` and `make secret` take from `aws_roles` and `environment`."""

import pytest

from deploy import DeployError, secret, stack_parameters

STACK = {"SecretPrefix": "/plangate/ws-1/", "ApplySecretPrefix": "/plangate/ws-1-apply/"}


def entry(account):
    return {"profile": str(account), "plan_role": f"arn:aws:iam::{account}:role/reader", "apply_role": f"arn:aws:iam::{account}:role/deploy"}


def test_the_roles_of_a_workspace_may_get_what_its_document_names():
    environment = [{"name": "A", "identity_token": "vault"}, {"name": "B", "identity_token_file": "api://azure"}, {"name": "C", "value": "c"}]
    roles = [entry(444455556666), {"profile": "own"}, {"profile": "dns", "plan_role": "arn:aws:iam::777788889999:role/a,b"}]
    assert stack_parameters.credentials({"aws_roles": roles, "environment": environment}) == {
        "MappedPlanRoleArns": "arn:aws:iam::444455556666:role/reader,arn:aws:iam::777788889999:role/a?b",
        "MappedApplyRoleArns": "arn:aws:iam::444455556666:role/deploy", "IdentityTokenAudiences": "api://azure,vault"}
    assert set(stack_parameters.credentials({}).values()) == {""}


def test_roles_in_more_accounts_than_a_parameter_holds_are_named_once():
    def long(account):
        return {field: value + "-of-the-platform" for field, value in entry(account).items()}

    found = stack_parameters.credentials({"aws_roles": [long(444455550000 + number) for number in range(100)]})
    assert found["MappedApplyRoleArns"] == "arn:aws:iam::*:role/deploy-of-the-platform"


def test_a_secret_for_applies_is_stored_apart_and_never_replaces_that_of_plans():
    reading, writing = (secret.environment_entry({}, STACK, "TOKEN", phase) for phase in ("plan", "apply"))
    assert (reading["parameter"], writing["parameter"]) == ("/plangate/ws-1/environment/TOKEN", "/plangate/ws-1-apply/environment/TOKEN")
    own = {**writing, "parameter": "/plangate/ws-1-apply/own"}
    assert secret.environment_entry({"environment": [reading, own]}, STACK, "TOKEN", "apply") == own
    for other, phase in ((reading, "both"), ({"name": "TOKEN", "parameter": "/plangate/ws-1/a"}, "apply"), ({"name": "TOKEN", "value": ""}, "both")):
        with pytest.raises(DeployError, match="conflicting entry"):
            secret.environment_entry({"environment": [other]}, STACK, "TOKEN", phase)
    with pytest.raises(DeployError, match="plangate-install"):
        secret.environment_entry({}, {"SecretPrefix": "/plangate/ws-1/"}, "TOKEN", "apply")
