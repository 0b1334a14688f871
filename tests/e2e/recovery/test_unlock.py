"""`plangate state unlock`, with locks that the real engine has written. `test_both_engines.py` repeats the story with each."""

import json
import pathlib
from collections.abc import Callable
from typing import Any

from auditor import Auditor
from mischief import Post, hold_in_configuration, kill_runner
from signers import Signers
from test_interrupted_outputs import printed, typed

OUTSIDE = {"ID": "5e1f0c2a", "Operation": "OperationTypeApply", "Who": "nora@laptop", "Created": "2026-01-01T00:00:00Z"}


def lock_of(shop: Any) -> Any:
    found = shop.world.object(f"{shop.state_key}.tflock", shop.bucket)
    return found and json.loads(found)


def put_lock(shop: Any, lock: dict[str, str]) -> None:
    shop.world.stack.client("s3").put_object(Bucket=shop.bucket, Key=f"{shop.state_key}.tflock", Body=json.dumps(lock).encode())


def unlock(shop: Any, identity: str) -> Any:
    return shop.run(shop.world.person("alice").cli("state", "unlock", shop.name, identity).json["run"]["id"])


def the_lock_of_a_killed_apply_is_removed(world: Any, workspace: Callable[..., Any]) -> None:
    alice, bob, post = world.person("alice"), world.person("bob"), Post(world, "slow")
    shop = workspace(spec={"secrets": []})
    shop.configure(f'resource "terraform_data" "slow" {{\n  {hold_in_configuration(post)}\n}}\n')
    killed = shop.waiting()
    killed.approve()
    post.reached()
    lock = lock_of(shop)
    assert alice.cli("state", "unlock", shop.name, lock["ID"], expect=3).reason == "state-lock-in-use"
    kill_runner(killed)
    killed.ended_well("failed", "apply-outcome-unknown", quarantined=True)
    post.open()
    looked = shop.propose("--plan-only")
    looked.end()
    left = typed(world.admin, f"plangate workspace acknowledge {shop.name} --run {looked.id} --note looked")

    question = typed(alice, printed(r"plangate state unlock .*", left), expect=8)
    assert all(part in question for part in (lock["ID"], lock["Who"], "1 state lock to remove", "cannot tell whether the process")), question
    run = shop.run(printed(r"(?<=plangate approve )run-\w+", question))
    assert run.approve(by="alice", expect=3).reason == "distinct-approver-required"
    assert lock_of(shop) == lock
    done = typed(bob, printed(r"plangate approve \S+ --projection \S+", question) + " --watch")
    assert "1 state lock removed" in done, done
    run.ended_well("applied")
    # The engine agrees that the state is free.
    shop.applied().ended_well("applied")


def test_the_lock_of_a_killed_apply_is_removed_after_an_approval(world: Any, workspace: Any) -> None:
    the_lock_of_a_killed_apply_is_removed(world, workspace)


def test_only_the_lock_that_was_shown_is_removed(world: Any, workspace: Any) -> None:
    shop = workspace(spec={"pull_requests": {"repository": "github.com/acme/locked", "only": True}})
    put_lock(shop, OUTSIDE)
    assert world.person("mallory").cli("state", "unlock", shop.id, OUTSIDE["ID"], expect=3).reason == "not-permitted"
    wrong = unlock(shop, "77aa")
    assert (wrong.end(), wrong.failure) == ("failed", "state-lock-changed")

    run = unlock(shop, OUTSIDE["ID"]).wait("awaiting_approval")
    newer = {**OUTSIDE, "ID": "77aa"}
    put_lock(shop, newer)
    run.approve()
    assert (run.end(), run.failure) == ("failed", "state-lock-changed")
    assert lock_of(shop) == newer and shop.lock()["lock"] == {"state": "free"}


def test_a_removal_is_signed_where_applies_are(world: Any, workspace: Any, tmp_path: pathlib.Path) -> None:
    shop = workspace()
    signers = Signers(shop, tmp_path, ["alice", "bob"])
    put_lock(shop, OUTSIDE)
    run = unlock(shop, OUTSIDE["ID"]).wait("awaiting_approval")
    status, answer = run.decision()
    assert (status, answer["error"]["reason"]) == (409, "signature-required")
    world.person("bob").cli("approve", run.id, "--yes", "--key", signers.key("bob"))
    run.ended_well("applied")
    approvals = {each["run"]: [one["person"] for one in each["signed_by"]] for each in Auditor(world).verify()["approvals"]}
    assert approvals[run.id] == ["bob"]
