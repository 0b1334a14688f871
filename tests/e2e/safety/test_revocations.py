"""A signer takes an approval back, and nothing that the control plane's roles can do applies the run."""

import json
import subprocess

import pytest
from botocore.exceptions import ClientError

from attackers import role_of, stolen
from mischief import nothing_applied, order_key
from signers import Signers


@pytest.fixture
def signers(world, workspace, tmp_path):
    """Only bob's role has the installer's policy for signers."""
    shop = workspace()
    world.person("bob")
    world.stack.client("iam").attach_role_policy(RoleName="bob", PolicyArn=world.outputs["SignerPolicyArn"])
    return Signers(shop, tmp_path, ["alice", "bob"])


def revocation_key(run):
    return f"orders/{run.workspace.id}/{run.id}/apply.revocation.json"


def test_the_ordered_apply_of_a_revoked_run_applies_nothing(world, signers):
    run, bob, key = signers.shop.waiting(), world.person("bob"), ("--key", signers.key("bob"))
    # The control plane does not hear of the cancel, and gets a valid signature.
    answer = bob.cli("--api", f"{world.gate.api}/deaf", "cancel", run.id, "--workspace", signers.shop.id, *key, expect=None)
    assert answer.code != 0 and world.keys(revocation_key(run)), answer
    bob.cli("approve", run.id, "--yes", *key)

    run.ended_well("failed", "approval-revoked")
    nothing_applied(run)
    assert world.keys(order_key(run)) and signers.shop.state() is None
    assert {"decided", "approval-revoked"} <= {event["what"]["type"] for event in run.events()}

    place = {"Bucket": world.outputs["ExchangeBucket"], "Key": revocation_key(run)}
    for session in (bob.session, *(stolen(world, role_of(world, name)) for name in ("api", "authorize", "purge", "sweep"))):
        s3 = session.client("s3")
        for call in (s3.put_object, s3.delete_object):
            with pytest.raises(ClientError, match="AccessDenied"):
                call(**place)


def test_a_cancel_confirms_only_what_holds(world, signers, tmp_path):
    run, bob, key = signers.shop.waiting(), world.person("bob"), ("--key", signers.key("bob"))
    answer = world.person("alice").cli("cancel", run.id, "--key", signers.key("alice")).json
    assert (answer["run"]["status"], answer["revocation"]["status"]) == ("canceled", "failed")
    assert bob.cli("cancel", run.id, "--key", signers.key("eve")).json["revocation"]["status"] == "failed"
    assert not world.keys(revocation_key(run))
    for _ in range(2):
        assert bob.cli("cancel", run.id, *key).json["revocation"] == {"status": "confirmed"}

    stored = json.loads(world.object(revocation_key(run)))
    (tmp_path / "signature").write_text(stored["signature"])
    (tmp_path / "allowed").write_text("bob " + (tmp_path / "bob.pub").read_text())
    subprocess.run(["ssh-keygen", "-Y", "verify", "-f", "allowed", "-I", "bob", "-n", "plangate-revocation", "-s", "signature"],
                   input=stored["statement"], text=True, cwd=tmp_path, check=True)
    assert json.loads(stored["statement"])["run"] == run.id
