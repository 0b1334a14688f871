"""Fargate refuses tasks, or cannot start them."""

import contextlib
import json
import subprocess
import time
import urllib.parse
import urllib.request

import pytest

from deploy.try_out import diagnosis
from local.deploy import binary
from patience import wait_until


@pytest.fixture
def scale_pauses(world):
    """Sets the factor for the pauses of the state machine."""
    def scale(factor):
        body = json.dumps({"stepfunctions._SFN_WAIT_SCALE": factor}).encode()
        urllib.request.urlopen(f"{world.stack.endpoint}/_ministack/config", body).close()

    yield scale
    scale(1)


@pytest.fixture
def room(world, scale_pauses):
    """Sets Fargate's quota, in tasks. Meanwhile the pauses of the state machine take half of their time."""
    def limit(tasks):
        quota.with_suffix(".new").write_text(str(tasks))
        quota.with_suffix(".new").replace(quota)

    quota = world.stack.directory / "task-quota"
    scale_pauses(0.5)
    yield limit
    quota.unlink()


@contextlib.contextmanager
def without_the_image(world):
    image = world.stack.images / "plangate-runner"
    away = image.rename(image.with_name("away"))
    try:
        yield
    finally:
        away.rename(image)


@pytest.mark.parametrize("count", [12, pytest.param(50, marks=pytest.mark.deep)])
def test_many_plans_and_an_apply_succeed_with_room_for_six_tasks(world, workspace, room, count):
    shop, other = workspace(), workspace()
    run = shop.waiting()
    room(0)
    plans = [other.propose("--plan-only") for _ in range(count)]
    run.approve()
    show = [binary("plangate", "dev"), "show", run.id]
    wait_until(lambda: b"Fargate capacity" in subprocess.run(show, env=world.person("bob").environment, capture_output=True).stdout, "the wait is shown")
    room(6)
    run.wait("applied", seconds=600)
    for plan in plans:
        plan.wait("planned", seconds=600)
    assert len([*run.tasks(desired="STOPPED"), *run.tasks()]) == 2, "one plan and one apply"
    assert run.one_terminal_status() == "applied"


def test_an_apply_whose_task_fails_to_start_keeps_its_approval(world, workspace, scale_pauses):
    run = workspace().waiting()
    scale_pauses(0.5)
    with without_the_image(world):
        run.approve()
        wait_until(lambda: "CannotPullContainerError" in run.record.get("waits_for_capacity", ""), "the failed start is recorded")
    run.wait("applied")
    assert run.one_terminal_status() == "applied"


def test_a_task_that_never_starts_is_tried_three_times_and_records_the_reason_of_ecs(world, workspace, scale_pauses):
    shop = workspace()
    run = shop.waiting()
    scale_pauses(0.1)
    with without_the_image(world):
        run.approve()
        for phase, failed in (("apply", run.wait("failed")), ("plan", shop.propose().wait("failed"))):
            assert "CannotPullContainerError" in failed.record["failure"]["detail"]
            assert diagnosis.find(failed.record, []).part == "image"
            assert len(failed.tasks(phase, desired="STOPPED")) == 3
    shop.change(plan_role=shop.spec["plan_role"].replace("-plan", "-missing"))
    assert "(`plangate-install` creates missing roles): ECS was unable to assume" in shop.propose().wait("failed").record["failure"]["detail"]


def test_a_sweep_lists_the_cluster_once_and_a_log_without_a_task_never(world, workspace, room):
    def listings(action):
        journal.write_text("")
        action()
        return sum(json.loads(line)[1] == "ecs:ListTasks" for line in journal.read_text().splitlines()) // 2  # running and stopped tasks

    shop, journal = workspace(), world.stack.directory / "decisions"
    room(0)
    runs = [shop.propose("--plan-only") for _ in range(6)]
    wait_until(lambda: all(run.record.get("waits_for_capacity") for run in runs), "all runs to wait")
    long_ago = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() - 200))
    for run in runs:
        run.edit(lambda record: record.update(updated_at=long_ago))
    try:
        assert listings(world.sweep) == 1
        assert listings(lambda: world.person("bob").ask("GET", f"/v1/runs/{runs[0].id}/log/plan")) == 0
        assert listings(lambda: (runs[0].cancel(), runs[0].wait("canceled"))) <= 2
    finally:
        journal.unlink()
        room(10)
        for run in runs:
            run.end()


def test_the_log_of_a_silent_task_lists_the_cluster_only_to_find_it(world, workspace, faults):
    shop, journal = workspace(), world.stack.directory / "decisions"
    held = faults.arm("runner-plan s3.GetObject bundles/*", "hold-before", workspace=shop.id)
    run = shop.propose("--plan-only")
    faults.struck(held)
    journal.write_text("")
    try:
        cursor = ""
        for _ in range(8):
            page = world.person("bob").ask("GET", f"/v1/runs/{run.id}/log/plan{cursor}")
            cursor = f"?cursor={urllib.parse.quote(page['cursor'], safe='')}" if page.get("cursor") else ""
        actions = [json.loads(line)[1] for line in journal.read_text().splitlines()]
    finally:
        journal.unlink()
        faults.open(held)
    assert actions.count("ecs:ListTasks") == 2 and actions.count("ecs:DescribeTasks") > 4
    run.wait("planned")
