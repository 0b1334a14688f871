"""The keys that sign receipts, which the installer creates and stores."""

import base64
import json
from types import SimpleNamespace
from typing import Any

import pytest

from deploy import DeployError, receipt_keys
from deploy.account import Account

WORKSPACE = "ws-0123456789abcdef"
NAME = f"/plangate/{WORKSPACE}/approvers/receipt-keys"
OUTPUTS = {"PlanReceiptKeyArn": "key/plan", "ApplyReceiptKeyArn": "key/apply", "StateBucket": "bucket"}


class Services:
    """SSM and KMS."""

    def __init__(self) -> None:
        self.values: dict[str, str] = {}

    @property
    def keys(self) -> list[dict[str, Any]]:
        """The stored keys."""
        return list(json.loads(self.values[NAME])["keys"])

    def get_parameters(self, Names: list[str]) -> dict[str, Any]:
        return {"Parameters": [{"Name": name, "Value": self.values[name]} for name in Names if name in self.values]}

    def put_parameter(self, Name: str, Value: str, Type: str, Overwrite: bool) -> None:
        assert (Type, Overwrite) == ("String", Name in self.values)
        self.values[Name] = Value

    def get_public_key(self, KeyId: str) -> dict[str, Any]:
        return {"PublicKey": f"public {KeyId}".encode()}


@pytest.fixture
def services() -> Services:
    return Services()


@pytest.fixture
def account(services: Services) -> Account:
    return Account(SimpleNamespace(region_name="eu-central-1"), 0, {"ssm": services, "kms": services})


def test_onboarding_stores_each_key_once_and_keeps_those_that_were_replaced(services: Services, account: Account) -> None:
    receipt_keys.store(account, WORKSPACE, {"StateBucket": "bucket"})
    assert not services.values, "the stack has no keys"
    for _ in range(2):
        receipt_keys.store(account, WORKSPACE, OUTPUTS)
        assert [(key["phase"], key["arn"]) for key in services.keys] == [("plan", "key/plan"), ("apply", "key/apply")]
    assert base64.b64decode(services.keys[0]["public_key"]) == b"public key/plan"
    receipt_keys.store(account, WORKSPACE, {**OUTPUTS, "PlanReceiptKeyArn": "key/new"})
    assert [(key["phase"], key["arn"]) for key in services.keys] == [("plan", "key/plan"), ("apply", "key/apply"), ("plan", "key/new")]


def test_workspaces_with_signed_approvals_sign_their_receipts_and_do_not_stop_unnoticed(services: Services, account: Account) -> None:
    ask = lambda **settings: receipt_keys.parameter(account, WORKSPACE, settings)  # noqa: E731
    assert (ask(), ask(approvers={})) == ({"SignReceipts": "DISABLED"}, {"SignReceipts": "ENABLED"})
    receipt_keys.store(account, WORKSPACE, OUTPUTS)
    assert ask() == {"SignReceipts": "ENABLED"}
    with pytest.raises(DeployError, match=f"export the audit log, and delete the SSM parameter {NAME}"):
        ask(parameters={"SignReceipts": "DISABLED"})
