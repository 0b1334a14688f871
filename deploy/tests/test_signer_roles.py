"""Who gets the permission to revoke a signed approval."""

import json
from types import SimpleNamespace
from unittest import mock

from deploy.install import roles, signer_roles
from deploy.install.approval_places import Access

NUMBER, ARN, DOCUMENT = "111122223333", "arn:aws:iam::111122223333:policy/signer", {"Statement": []}


def provide(signers, attached):
    """The installer has created alice's role, but not bob's."""
    iam = mock.MagicMock()
    iam.get_role = lambda RoleName: {"Role": {"Tags": [{"Key": roles.GATE, "Value": "gate"}] if RoleName == "alice" else []}}
    iam.get_policy_version.return_value = {"PolicyVersion": {"Document": DOCUMENT}}
    iam.list_attached_role_policies.return_value = {"AttachedPolicies": [{"PolicyArn": each} for each in attached]}
    settings = SimpleNamespace(stack="gate", people={"alice": {"user": "alice", "role": "alice"}, "bob": {"role": "bob"}})
    principals = [{"spec": {"person": name, "iam": [{"account": NUMBER, "role": name}]}} for name in settings.people]
    access = Access({"SignerPolicyArn": ARN}, principals, [], bool, {"ws": signers})
    return iam, signer_roles.provide(SimpleNamespace(number=NUMBER, client=lambda _: iam), settings, access)


def test_our_role_gets_the_policy_and_another_gets_a_command():
    iam, (item,) = provide({"alice", "bob"}, attached=["other"])
    assert item.commands == (f"aws iam attach-role-policy --role-name bob --policy-arn {ARN}",)
    iam.put_role_policy.assert_called_once_with(RoleName="alice", PolicyName=signer_roles.POLICY, PolicyDocument=json.dumps(DOCUMENT))
    iam.delete_role_policy.assert_not_called()


def test_a_former_signer_loses_it_and_a_role_that_has_it_needs_nothing():
    iam, items = provide({"bob"}, attached=[ARN])
    assert items == [] and not iam.put_role_policy.called
    iam.delete_role_policy.assert_called_once_with(RoleName="alice", PolicyName=signer_roles.POLICY)
