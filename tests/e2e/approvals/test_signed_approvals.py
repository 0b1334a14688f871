"""Approvals that people sign with SSH keys, from the first list to the audit. `test_stolen_roles.py` has the attacks."""

import pathlib
from typing import Any

import pytest

from auditor import Auditor
from signers import Signers

WITH_CAROL = dict.fromkeys(("alice", "bob", "carol"), ("read", "propose", "approve"))


@pytest.mark.story
def test_people_sign_approvals_and_changes_of_their_list_and_the_audit_names_them(world: Any, workspace: Any, tmp_path: pathlib.Path) -> None:
    shop = workspace(grants=WITH_CAROL)
    signers, bob, carol = Signers(shop, tmp_path, ["alice", "bob"]), world.person("bob"), world.person("carol")
    first = shop.waiting()
    assert [each["person"] for each in first.record["plan"]["approvers"]["approvers"]] == ["alice", "bob"]
    status, answer = first.decision()
    assert (status, answer["error"]["reason"]) == (409, "signature-required")
    assert answer["error"]["details"]["command"] == f"plangate approve {first.id}"
    assert bob.cli("approve", first.id, "--yes", expect=1).reason == "not-signed"
    assert bob.cli("approve", first.id, "--yes", "--key", signers.key("alice"), expect=3).reason == "signature-invalid"
    bob.cli("approve", first.id, "--yes", "--key", signers.key("bob"))
    first.ended_well("applied")

    signers.change("--require", "2", *signers.added("carol"), signed_by=("alice", "bob"))
    shop.edit("replicas = 2", "replicas = 5")
    second = shop.waiting()
    assert bob.cli("approve", second.id, "--yes", "--key", signers.key("bob"), expect=8).reason == "approvals-missing"
    assert second.status == "awaiting_approval"
    carol.cli("approve", second.id, "--yes", "--key", signers.key("carol"))
    second.ended_well("applied")

    signers.change("--require", "0", signed_by=("alice", "bob"))
    shop.edit("replicas = 5", "replicas = 6")
    assert "approvers" not in shop.applied().record["plan"]

    approvals = {each["run"]: [one["person"] for one in each["signed_by"]] for each in Auditor(world).verify()["approvals"]}
    assert (approvals[first.id], sorted(approvals[second.id])) == (["bob"], ["bob", "carol"])
