"""The keys that sign the receipts of a workspace: whether its stack has them, and their public keys for auditors (docs/operate/signatures.md)."""

import base64
import datetime
import json
from typing import Any

from . import DeployError
from .account import Account, say

PHASES = ("plan", "apply")


def name(identity: str) -> str:
    """The SSM parameter with the keys. It is beside the list of approvers, where no role of plangate can write."""
    return f"/plangate/{identity}/approvers/receipt-keys"


def _stored(account: Account, identity: str) -> list[dict[str, Any]]:
    found = account.client("ssm").get_parameters(Names=[name(identity)])["Parameters"]
    return list(json.loads(found[0]["Value"])["keys"]) if found else []


def parameter(account: Account, identity: str, settings: dict[str, Any]) -> dict[str, str]:
    """The parameter of the workspace's stack that creates the keys. By default, workspaces with signed approvals have them. They are kept as long as
    the runner knows them."""
    is_known, told = bool(_stored(account, identity)), settings.get("parameters", {}).get("SignReceipts")
    if is_known and told == "DISABLED":
        raise DeployError("SignReceipts cannot be disabled yet, because the runner already signs its reports (receipts) for this workspace. First export the "
                          f"audit log, and delete the SSM parameter {name(identity)} (docs/operate/signatures.md)")
    return {"SignReceipts": "ENABLED" if is_known or "approvers" in settings else "DISABLED"}


def store(account: Account, identity: str, outputs: dict[str, str]) -> None:
    """Stores the keys of the workspace's stack, unless they are stored. From then on, the runner signs. Keys that were replaced stay."""
    arns = {phase: outputs[output] for phase in PHASES if (output := f"{phase.capitalize()}ReceiptKeyArn") in outputs}
    stored = _stored(account, identity) if arns else []
    new = {phase: arn for phase, arn in arns.items() if arn not in [key["arn"] for key in stored]}
    if not new:
        return
    kms, since = account.client("kms"), datetime.datetime.now(datetime.UTC).strftime("%Y-%m-%dT%H:%M:%SZ")
    keys = [{"phase": phase, "arn": arn, "public_key": base64.b64encode(kms.get_public_key(KeyId=arn)["PublicKey"]).decode(), "since": since}
            for phase, arn in new.items()]
    value = json.dumps({"schema": "plangate.receipt-keys.v1", "keys": [*stored, *keys]}, separators=(",", ":"))
    account.client("ssm").put_parameter(Name=name(identity), Type="String", Value=value, Overwrite=bool(stored))
    say("from now on, the runner signs its reports (receipts) of this workspace's plans and applies")
