"""A source identity stays in a chain of roles, and each further role has to accept it. Session tags could name another workspace, so none accepts those."""

import json
from unittest import mock

import pytest

from deploy.install import administrator
from templates import INFRA, branches, listed, of_type, statements, template

BOTH = {"sts:AssumeRole", "sts:SetSourceIdentity"}
TEMPLATES = sorted(path.name for path in INFRA.glob("*.yaml"))


@pytest.mark.parametrize("name", TEMPLATES)
def test_whoever_may_assume_a_role_may_keep_a_source_identity_and_set_no_tag(name):
    found = template(name)
    trusted = {}
    for role, properties in of_type(found, "AWS::IAM::Role").items():
        for each in branches(properties["AssumeRolePolicyDocument"]["Statement"]):
            if "AWS" in each["Principal"]:
                trusted.setdefault((role, str(each["Principal"])), set()).update(listed(each["Action"]))
    assuming = {(owner, each["Sid"]): set(listed(each["Action"])) for owner, each in statements(found) if "sts:AssumeRole" in listed(each["Action"])}
    assert {who: actions for who, actions in (trusted | assuming).items() if actions != BOTH} == {}


def test_so_may_the_deployer_with_the_administrator_role():
    account = mock.Mock(caller={"Arn": "arn:aws:iam::111122223333:user/deployer"})
    account.client().get_role.return_value = {"Role": None}
    administrator.create(account, mock.Mock(parameters={}, gate_tags={}))
    trusted, = json.loads(account.client().create_role.call_args.kwargs["AssumeRolePolicyDocument"])["Statement"]
    assert set(trusted["Action"]) == BOTH
