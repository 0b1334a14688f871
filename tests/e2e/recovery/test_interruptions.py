"""`plangate cancel --interrupt` with the real engine. `test_both_engines.py` repeats the story with each."""

import json
import pathlib
from collections.abc import Callable
from typing import Any

import pytest

from mischief import Post, configure_provider, own_mirror, task_held
from patience import wait_until
from test_interrupted_outputs import typed
from test_outputs import OWNERS
from test_unlock import OUTSIDE, lock_of, put_lock

THINGS = """resource "sample_thing" "first" { name = "first" }
resource "sample_thing" "slow" {
  name             = "slow"
  hold_apply_until = "%s"
  depends_on       = [sample_thing.first]
}
resource "sample_thing" "last" {
  name       = "last"
  depends_on = [sample_thing.slow]
}
output "first" { value = sample_thing.first.name }
"""


def interrupt(run: Any, by: str = "bob", expect: int = 0) -> Any:
    return run.world.person(by).cli("cancel", run.id, "--interrupt", "--reason", "the wrong queue", expect=expect)


def wait_for_line(run: Any, text: str) -> None:
    def is_logged() -> bool:
        status, answer = run.world.person("bob").call("GET", f"/v1/runs/{run.id}/log/apply")
        return status == 200 and any(text in line for line in answer["lines"])

    wait_until(is_logged, f"`{text}` in the log")


def saved(shop: Any) -> set[str]:
    state = shop.state()
    return {each["name"] for each in json.loads(state[0])["resources"] if each["instances"]} if state else set()


def an_interrupted_apply_finishes_its_call(world: Any, workspace: Callable[..., Any], mirror: pathlib.Path) -> None:
    shop = workspace(grants={**OWNERS, "carol": ("read", "propose")})
    post, provider = Post(world, "slow"), own_mirror(world, mirror)
    configure_provider(shop, provider, THINGS % post.path)
    with world.runner(provider_mirror=provider):
        run = shop.waiting(by="carol")
        run.approve()
        post.reached()
        assert run.cancel(by="bob", expect=3).reason == "already-applying"
        assert interrupt(run, by="carol", expect=3).reason == "not-permitted"
        world.person("bob").cli("cancel", run.id, "--interrupt", expect=2)
        interrupt(run)
        wait_for_line(run, "Stopping operation")
        interrupt(run, by="alice")
        assert run.status == "applying", "the call has not returned"
        post.open()
        run.ended_well("failed", "apply-errored")

        assert saved(shop) == {"first", "slow"}
        assert sum("Interrupt received" in line for line in run.log("apply")) == 1
        shown = typed(world.person("bob"), f"plangate show {run.id}")
        assert "done       sample_thing.first, sample_thing.slow\n" in shown and "not begun  sample_thing.last\n" in shown, shown
        assert all(part in shown for part in ("requested by bob", "the wrong queue", "interrupted on request")), shown
        assert world.person("alice").cli("output", shop.name, "first").json == "first", "as after a failed apply"
        assert run.happened().count("cancel-requested") == 1

        rest = shop.waiting()
        assert [each["address"] for each in rest.projection()["resources"]] == ["sample_thing.last"]
        assert "stopped-change" in json.dumps(rest.record["guardrails"]["findings"])
        rest.approve()
        rest.ended_well("applied")


def an_engine_that_has_not_begun_applies_nothing(world: Any, workspace: Callable[..., Any], mirror: pathlib.Path) -> None:
    shop = workspace(spec={"secrets": []})
    shop.configure('resource "terraform_data" "old" {}\n')
    shop.applied().settled()
    shop.configure('resource "terraform_data" "new" {}\n', "new.tf")
    run = shop.waiting()
    put_lock(shop, OUTSIDE)
    run.approve()
    wait_for_line(run, "Acquiring state lock")
    interrupt(run)
    assert (run.end(), run.failure) == ("failed", "apply-errored")
    assert "before its first resource" in run.record["failure"]["detail"]
    assert saved(shop) == {"old"} and lock_of(shop) == OUTSIDE

    # This engine has the lock, and its provider is still planning.
    shop, post, provider = workspace(), Post(world, "start"), own_mirror(world, mirror)
    configure_provider(shop, provider, f'resource "sample_thing" "only" {{\n  name       = "only"\n  hold_until = "{post.path}"\n}}')
    post.open()
    with world.runner(provider_mirror=provider):
        run = shop.waiting()
        post.path.unlink()
        run.approve()
        post.reached()
        assert lock_of(shop)
        interrupt(run)
        run.ended_well("failed", "apply-errored")
    assert saved(shop) == set() and lock_of(shop) is None
@pytest.mark.story
def test_an_interrupted_apply_finishes_its_call_saves_the_state_and_says_what_is_left(world: Any, workspace: Any, mirror: pathlib.Path) -> None:
    an_interrupted_apply_finishes_its_call(world, workspace, mirror)


def test_a_request_before_the_task_begins_applies_nothing(world: Any, workspace: Any) -> None:
    shop = workspace()
    with task_held(world, "apply") as post:
        run = shop.waiting()
        run.approve()
        post.reached()
        assert interrupt(run).json["run"]["status"] == "canceled"
        post.open()
        wait_until(lambda: not run.tasks("apply"), "the end of the task")
    assert shop.state() is None and world.keys(f"receipts/{shop.id}/{run.id}/apply.json") == []
