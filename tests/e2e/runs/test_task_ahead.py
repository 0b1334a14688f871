"""With `apply_ahead_minutes`, the task of an apply waits while people decide."""

import contextlib
import shutil

import pytest

from mischief import Post, exit_code, hold_in_configuration, kill_runner, said
from patience import wait_until

AHEAD = {"apply_ahead_minutes": 15}


def waiting_task(shop):
    """A run for which a person is asked, and its task after the first heartbeat."""
    run = shop.waiting()
    wait_until(lambda: shop.world.keys(f"waiting/{shop.id}/{run.id}/heartbeat-"), "a heartbeat")
    task, = run.tasks("ahead")
    return run, task


def started(run, phase):
    return [*run.tasks(phase), *run.tasks(phase, "STOPPED")]


def kill(run):
    with contextlib.suppress(FileNotFoundError):  # before its order, the task has only the folder for providers
        kill_runner(run)
    shutil.rmtree(run.world.stack.directory / "work" / f"{run.id}-ahead")


@pytest.mark.story
def test_the_waiting_task_applies_and_a_plan_only_run_starts_none(world, workspace):
    shop = workspace(spec=AHEAD)
    look = shop.propose("--plan-only")
    run, task = waiting_task(shop)
    assert "plangate: init" not in said(world, task)
    run.approve()
    run.ended_well("applied")
    assert (started(run, "apply"), exit_code(world, task)) == ([], 0)
    assert "plangate: received the work order" in run.log("apply")
    assert started(look.ended_well("planned"), "ahead") == []


def test_it_ends_at_a_rejection_a_freeze_and_a_full_fargate_and_the_run_goes_on_without_it(world, workspace):
    (rejected, first), (frozen, second), (crowded, third) = (waiting_task(workspace(spec=AHEAD)) for _ in range(3))
    rejected.reject()
    world.admin.cli("freeze", frozen.workspace.id, "--reason", "an incident")
    assert (exit_code(world, first), exit_code(world, second)) == (0, 0)
    assert crowded.tasks("ahead") == [third]
    rejected.ended_well("rejected")

    quota = world.stack.directory / "task-quota"
    quota.write_text("1")
    try:
        crowded.workspace.propose("--plan-only").wait("planned")
    finally:
        quota.unlink()
    assert exit_code(world, third) == 0
    assert all("plangate: init" not in said(world, task) for task in (first, second, third))

    world.admin.cli("unfreeze", frozen.workspace.id, "--reason", "it is over")
    for run in (frozen, crowded):
        run.approve()
    for run in (frozen, crowded):
        assert len(started(run.ended_well("applied"), "apply")) == 1


def test_a_run_ends_whenever_its_waiting_task_dies(world, workspace):
    shop, post = workspace(spec=AHEAD), Post(world, "ahead")
    run, _ = waiting_task(shop)
    kill(run)
    run.approve()
    run.ended_well("applied")

    shop.configure(f'resource "terraform_data" "held" {{\n  {hold_in_configuration(post)}\n}}\n', "held.tf")
    run, _ = waiting_task(shop)
    run.approve()
    post.reached()
    kill(run)
    run.ended_well("failed", "apply-outcome-unknown", quarantined=True)
    assert started(run, "apply") == []
