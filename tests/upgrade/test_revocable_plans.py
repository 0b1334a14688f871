"""The runner of 0.6 knows no revocations, and the control plane can still start it during an upgrade."""

import os
from unittest import mock

import pytest

from gate import gate_of_its_own
from local import deploy
from mischief import nothing_applied
from signers import Signers
from tests.upgrade import history

pytestmark = [pytest.mark.stack, pytest.mark.skipif("0.6" not in history.SELECTED, reason="it needs the last runner without revocations")]


def test_an_old_runner_applies_only_plans_whose_revocation_is_never_confirmed(tmp_path):
    with gate_of_its_own("revocable-plans") as world:
        shop, bob = world.workspace(tmp_path / "shop", spec={"secrets": []}), world.person("bob")
        shop.configure('resource "terraform_data" "a" {}\n')
        world.stack.client("iam").attach_role_policy(RoleName="bob", PolicyArn=world.outputs["SignerPolicyArn"])
        key = ("--key", Signers(shop, tmp_path, ["alice", "bob"]).key("bob"))

        revocable = shop.waiting()
        with mock.patch.dict(os.environ, PLANGATE_PROGRAMS=str(history.programs("0.6"))):
            deploy.build_image(world.stack, world.outputs, [world.gate.engine], "dev")
        bob.cli("approve", revocable.id, "--yes", *key)
        assert revocable.end() == "failed", revocable.story()
        nothing_applied(revocable.settled())

        canceled = shop.waiting()
        assert bob.cli("cancel", canceled.id, *key).json["revocation"]["status"] == "runner-too-old"
        canceled.settled()

        ordinary = shop.waiting()
        bob.cli("approve", ordinary.id, "--yes", *key)
        assert ordinary.end() == "applied", ordinary.story()
