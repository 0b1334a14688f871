"""The console on a phone: critical findings come first, and no form covers them."""

import json
import shlex

import pytest

from console import link, proposed_by_job
from gate import gate_of_its_own
from local import deploy, recorded
from local.stack import ROOT
from tests.page import chromium, first_screen

pytestmark = pytest.mark.skipif(chromium.PROGRAM is None, reason=chromium.MISSING)

TITLE = "Key the ledger by entry, and let the settlement job reach the web servers of every region. " * 3
PULL_REQUEST = "/pull-request?repository=gitlab.example.com/acme/infrastructure&number=42"


@pytest.fixture(scope="module")
def world():
    with gate_of_its_own("first-screen") as own:
        yield own
        own.scan_for_secrets()


def engine_with_dangerous_plan(world):
    """Shows the recorded plan of the ledger, which has two critical findings."""
    plan = json.loads((ROOT / recorded.EXAMPLE / "plan.json").read_text()) | {"terraform_version": world.gate.engine.version}
    file = world.stack.directory / "dangerous-plan.json"
    file.write_text(json.dumps(plan))
    prelude = f"""if [ "$1" = show ] && [ -e ledger.tf ]; then exec cat {shlex.quote(str(file))}; fi\n"""
    return deploy.quick_engine(world.stack, prelude, "dangerous-plan-engine")


def test_the_first_screen_has_the_critical_findings_also_after_an_approval(world, workspace):
    all_workspaces = [workspace(spec={"name": f"payments-production-eu-central-{number}"}) for number in range(6)]
    for one in all_workspaces[1:]:
        one.configure(recorded.PLACEHOLDER, "ledger.tf")
    with world.runner([engine_with_dangerous_plan(world)]):
        harmless, *dangerous = [run.wait("awaiting_approval") for run in [proposed_by_job(one, TITLE, 42) for one in all_workspaces]]

    console = world.outputs["ConsoleUrl"]
    with chromium.Chromium() as browser:
        browser.view(*first_screen.PHONE)
        browser.open(link(world.person("bob")))
        for place in (f"/runs/{dangerous[0].id}", PULL_REQUEST):
            browser.open(console + place)
            assert len(first_screen.critical_findings(browser)) == 2, place
            assert first_screen.in_view(browser, "[value=approve]") == []
            browser.evaluate("document.querySelector('#next a').click()")
            assert first_screen.in_view(browser, "[value=approve]") == ["Approve and apply"]

        browser.evaluate(f"document.querySelector('[name=token][value^={harmless.id}]').click()")
        browser.click("[value=approve]")
        assert browser.evaluate("location.pathname") == f"/runs/{harmless.id}"
        assert first_screen.in_view(browser, "[role=status]") == ["You have approved this run."]
        browser.open(console + PULL_REQUEST)
        assert first_screen.in_view(browser, "[role=status]") == [f"You have approved {all_workspaces[0].spec['name']}."]
        assert len(first_screen.critical_findings(browser)) == 2

        browser.open(console + "/waiting")
        assert browser.evaluate("getComputedStyle(document.querySelector('main li')).listStyleType") == "disc"
        left = "document.querySelector({!r}).getBoundingClientRect().left"
        assert browser.evaluate(left.format("section p")) - browser.evaluate(left.format("section")) >= 12

    harmless.ended_well("applied")
    for run in dangerous:
        run.cancel()
