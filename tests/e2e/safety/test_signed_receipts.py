"""Receipts that the runner signs with the key of their phase, and what the audit proves with them."""

import base64
import json
import pathlib
import subprocess
from typing import Any

from attackers import refused, role_of, stolen
from auditor import Auditor
from deploy import receipt_keys
from deploy.account import Account


def test_the_audit_proves_what_the_runner_has_reported(world: Any, workspace: Any, tmp_path: pathlib.Path) -> None:
    shop = workspace(template={"SignReceipts": "ENABLED"})
    clients = {service: world.stack.client(service) for service in ("kms", "ssm")}
    receipt_keys.store(Account(None, 0, clients), shop.id, shop.outputs)
    run = shop.applied()
    run.ended_well("applied")

    auditor = Auditor(world)
    export = auditor.export(tmp_path / "export")
    assert export.verify()["receipts"] == 2
    lines = {line["phase"]: line for line in export.lines("receipts.jsonl")}
    check_with_openssl(tmp_path, lines["apply"], json.loads(export.lines("receipt-keys.jsonl")[0]["value"])["keys"][-1])

    def finding(name: str, phase: str, **changes: str) -> tuple[str, str]:
        copy = export.copy(tmp_path / name)
        copy.write("receipts.jsonl", [line | changes if line["phase"] == phase else line for line in lines.values()])
        chain, _, source, code = copy.first()
        assert source == "receipts"
        return chain, code

    chain = f"run/{run.id}"
    other = lines["plan"]["receipt"].replace('"exit_code":2', '"exit_code":0')
    assert finding("changed-receipt", "plan", receipt=other) == (chain, "receipt-not-signed")
    assert finding("exchanged-signature", "plan", signature=lines["apply"]["signature"]) == (chain, "receipt-not-signed")

    # Only the plan role can sign the changed receipt. Such a receipt contradicts the events.
    key = shop.outputs["PlanReceiptKeyArn"]
    request = {"KeyId": key, "Message": other.encode(), "MessageType": "RAW", "SigningAlgorithm": "ECDSA_SHA_256"}
    roles = [shop.outputs["ApplyRoleArn"], *(role_of(world, name) for name in world.gate.functions)]
    assert [role for role in roles if not refused(stolen(world, role).client("kms").sign, **request)] == []
    signature = stolen(world, shop.outputs["PlanRoleArn"]).client("kms").sign(**request)["Signature"]
    encoded = base64.b64encode(signature).decode()
    assert finding("signed-lie", "plan", receipt=other, signature=encoded) == (chain, "receipt-contradicts")


def check_with_openssl(folder: pathlib.Path, line: dict[str, str], key: dict[str, str]) -> None:
    """Verifies a receipt without plangate, as docs/reference/audit-queries.md does."""
    (folder / "receipt").write_text(line["receipt"])
    (folder / "signature").write_bytes(base64.b64decode(line["signature"]))
    (folder / "key").write_bytes(base64.b64decode(key["public_key"]))
    command = ["openssl", "dgst", "-sha256", "-verify", "key", "-keyform", "DER", "-signature", "signature", "receipt"]
    subprocess.run(command, cwd=folder, check=True, capture_output=True)
