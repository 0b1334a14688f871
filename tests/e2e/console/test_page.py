"""The link to the page of a change: whoever has it reads the change, until the run has ended."""

import json

import pytest

from links import opened
from local.slack import CHANNEL
from tests.page import chromium


@pytest.mark.story
def test_a_link_shows_the_change_until_the_run_has_ended(world, workspace):
    shop = workspace(spec={"slack": {"channel": CHANNEL}})
    run, bob = shop.waiting(), world.person("bob")
    link = bob.ask("GET", f"/v1/runs/{run.id}")["run"]["page"]
    assert link.startswith(f"{world.gate.api}/page/{run.id}?signature=")
    assert link in json.dumps(world.slack.about(run.id).blocks)
    page = opened(link)
    world.heard("the page", page.text)  # the search for secrets reads it too
    assert page.status == 200, page.text
    assert run.id in page.text and run.digest in page.text and "awaiting approval" in page.text
    assert page.headers["content-type"] == "text/html; charset=utf-8"
    assert page.headers["cache-control"] == "no-store"
    assert page.headers["content-security-policy"].startswith("default-src 'none';")

    for wrong in (link.partition("?")[0], link[:-2] + ("AA" if link[-2:] != "AA" else "BB")):
        refused = opened(wrong)
        assert refused.status == 404 and run.id not in refused.text, wrong

    run.reject()
    run.ended_well("rejected")
    ended = opened(link)
    assert ended.status == 410 and "This link has expired" in ended.text
    assert "page" not in bob.ask("GET", f"/v1/runs/{run.id}")["run"]


def test_the_message_and_the_page_count_the_runs_that_wait_for_the_decision(world, workspace):
    shop = workspace(spec={"slack": {"channel": CHANNEL}})
    run = shop.waiting()
    message = world.slack.about(run.id)
    assert "queued behind" not in message.text
    queued = shop.propose().wait("queued")
    world.slack.wait(lambda: "1 run queued behind this one" in message.text, "the queued run in the message")
    assert "1 run queued behind this one" in opened(world.person("bob").ask("GET", f"/v1/runs/{run.id}")["run"]["page"]).text
    queued.cancel()
    world.slack.wait(lambda: "queued behind" not in message.text, "the empty queue in the message")
    run.reject()


@pytest.mark.skipif(chromium.PROGRAM is None, reason=chromium.MISSING)
def test_a_browser_opens_the_link_and_the_page_works_there(world, workspace):
    run = workspace().waiting()
    link = world.person("bob").ask("GET", f"/v1/runs/{run.id}")["run"]["page"]
    with chromium.Chromium() as browser:
        browser.view(390, 844)
        browser.open(link)
        assert browser.evaluate("document.querySelector('h1').textContent")
        # The controls are there only if the policy of the server lets the script run.
        assert browser.evaluate("document.querySelector('[type=search]').checkVisibility()")
        assert browser.evaluate("getComputedStyle(document.querySelector('header')).borderStyle") == "solid"
        complaints = [event["params"] for event in browser.events if event.get("method") in ("Log.entryAdded", "Runtime.exceptionThrown")]
        assert complaints == []
    run.reject()
