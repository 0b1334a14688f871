"""Applies that a plan confirms, under the role that only plans."""

import contextlib
from collections.abc import Callable, Iterator
from typing import Any

from gate import wait_until
from test_around import strikes

# Each plan changes it.
CLOCK = 'resource "terraform_data" "clock" {\n  input = timestamp()\n}\n'


@contextlib.contextmanager
def lost_events(world: Any) -> Iterator[None]:
    """Within this block, nobody hears of the ends of executions."""
    events, rule = world.stack.client("events"), f"{world.gate.name}-confirm"
    events.disable_rule(Name=rule)
    try:
        yield
    finally:
        events.enable_rule(Name=rule)


def shown(run: Any) -> dict[str, Any]:
    """The confirmation of an apply, as the API has it for one run and in a list, which must be the same."""
    bob = run.workspace.world.person("bob")
    listed, = (each for each in bob.cli("runs", "--workspace", run.workspace.id).json["runs"] if each["id"] == run.id)
    alone: dict[str, Any] = bob.cli("show", run.id).json["run"]["confirmation"]
    assert listed["confirmation"] == alone
    return alone


def test_an_apply_is_followed_by_a_plan_that_confirms_it_or_names_what_is_left(world: Any, workspace: Callable[..., Any]) -> None:
    shop = workspace(spec={"confirm_applies": True})
    applied = shop.applied()
    wait_until(shop.drift_runs, "a run that checks the apply")
    check, = shop.drift_runs()
    assert check.ended_well("no_changes")
    record = check.record
    assert (record["kind"], record["derived_from"], record["bundle"]) == ("plan-only", applied.id, applied.record["bundle"])
    assert f"{shop.id}-plan/" in record["plan"]["caller"] and f"{shop.id}-apply/" in applied.record["apply"]["caller"]
    assert shown(applied) == {"result": "confirmed", "run": check.id}
    assert applied.one_terminal_status() == "applied"

    shop.configure(CLOCK, "clock.tf")
    with lost_events(world):
        applied = shop.applied().settled()
        assert shown(applied) == {"result": "pending"}
        strikes(world)
    _, check = shop.drift_runs()
    assert check.ended_well("planned")
    assert shown(applied) == {"result": "changes", "run": check.id, "counts": {"create": 0, "update": 1, "delete": 0, "replace": 0}}
    strikes(world)
    assert len(shop.drift_runs()) == 2
