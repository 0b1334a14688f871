"""Freezes: nothing is admitted, approved or started while one stands; what runs ends; and nobody is lost when it is lifted."""

import contextlib

import pytest

from gate import wait_until

WHY = "an incident"


def place(workspace):
    """What the command line tool calls a workspace, or (None) the gate as a whole."""
    return (workspace.id,) if workspace else ("--gate",)


@pytest.fixture
def freeze(world):
    """Freezes a workspace, or the gate as a whole, as the administrator; gives what lifts it. Whatever a test leaves frozen is lifted."""
    lifts = []

    def make(workspace=None):
        world.admin.cli("freeze", *place(workspace), "--reason", WHY)

        def lift():
            if lift in lifts:
                lifts.remove(lift)
                world.admin.cli("unfreeze", *place(workspace), "--reason", "it is over")

        lifts.append(lift)
        return lift

    yield make
    for each in list(lifts):
        with contextlib.suppress(AssertionError):
            each()


def entered(run):
    """How many states the execution has entered so far."""
    history = run.world.stack.client("stepfunctions").get_execution_history(executionArn=run.execution, maxResults=1000)["events"]
    return sum(event["type"].endswith("StateEntered") for event in history)


def parked(run, token=None):
    """Waits until the run's execution waits with another token than this."""
    wait_until(lambda: run.token not in (None, token), f"{run.id} to wait")
    return run.token


def stays(run):
    """Asserts that the run waits without going round: the sweeper leaves it asleep, and its execution enters no further state."""
    token, before = run.token, entered(run)
    for _ in range(2):
        run.world.sweep()
    assert (run.token, entered(run)) == (token, before)


def recorded(events):
    """What a chain tells of freezes: who, what, why."""
    kinds = ("frozen", "freeze-lifted")
    return [(event["actor"]["person"], event["what"]["type"], event["what"]["reason"]) for event in events if event["what"]["type"] in kinds]


@pytest.fixture
def approved(workspace, freeze):
    """A run that was approved a moment before its workspace was frozen, and which waits; and what lifts the freeze."""
    shop = workspace()
    run = shop.waiting()
    token = run.lose_token()
    run.approve()
    lift = freeze(shop)
    lost = run.token
    run.wake(token)
    parked(run, lost)
    assert run.status == "approved"
    return run, lift


@pytest.mark.story
def test_an_approved_run_waits_until_the_freeze_is_lifted(world, approved):
    run, lift = approved
    stays(run)
    assert world.keys(f"orders/{run.workspace.id}/{run.id}/apply") == []
    lift()
    run.ended_well("applied")


def test_the_whole_gate_is_frozen_and_lifted(world, workspace, freeze):
    shops = [workspace(), workspace()]
    lift = freeze()
    assert world.admin.cli("gate").json["frozen"]["reason"] == WHY
    runs = [shops[0].propose().wait("queued"), shops[1].propose().wait("queued")]
    looker = shops[0].propose("--plan-only")
    parked(looker)
    assert [shop.lock()["lock"] for shop in shops] == [{"state": "free"}] * 2
    for run in runs:
        stays(run)
        assert [each["scope"] for each in world.person("bob").cli("show", run.id).json["run"]["frozen"]] == ["gate"]
    assert world.admin.cli("freeze", "--gate", "--reason", "again", expect=3).reason == "already-frozen"
    assert looker.status == "proposed"
    lift()
    assert looker.end() == "planned"
    for run in runs:
        run.wait("awaiting_approval").reject()
        run.ended_well("rejected")
    assert recorded(world.chain("gate"))[-2:] == [("administrator", "frozen", WHY), ("administrator", "freeze-lifted", "it is over")]
    assert world.admin.cli("unfreeze", "--gate", "--reason", "again", expect=3).reason == "not-frozen"
