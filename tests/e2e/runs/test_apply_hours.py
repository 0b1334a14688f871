"""The hours of applies: outside of them runs wait unplanned, and an approved run is not applied; a changed policy applies to both."""

import datetime
from typing import Any

DAYS = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"]


def closed() -> dict[str, Any]:
    """Hours that have no beginning today, in any time zone."""
    today = datetime.datetime.now(datetime.UTC).date()
    dates = {"from": str(today - datetime.timedelta(days=1)), "to": str(today + datetime.timedelta(days=1))}
    return {"time_zone": "UTC", "windows": [{"days": DAYS, "from": "00:00", "to": "24:00"}], "except": [dates]}


def test_runs_wait_for_the_hours_and_a_changed_policy_lets_them_go_on(world: Any, workspace: Any) -> None:
    def limit(etag: str | None, **hours: Any) -> str:
        written = world.document("policy", "office", {"schema": "plangate.policy.v1", **hours}, etag)
        return str(written["document"]["etag"])

    etag = limit(None, apply_hours=closed())
    shop = workspace(policy="office")
    run = shop.propose().wait("queued")
    assert shop.propose("--plan-only").end() == "planned"
    world.sweep()
    assert (run.status, shop.lock()["lock"]) == ("queued", {"state": "free"})
    assert world.keys(f"orders/{shop.id}/{run.id}") == []
    hours = world.person("bob").cli("show", run.id).json["run"]["apply_hours"]
    assert (hours["open"], hours["plans_from"]) == (False, hours["until"])

    etag = limit(etag)
    world.sweep()
    run.wait("awaiting_approval")
    etag = limit(etag, apply_hours=closed())
    assert run.approve(expect=3).reason == "outside-hours"
    etag = limit(etag)
    run.approve()
    run.ended_well("applied")
