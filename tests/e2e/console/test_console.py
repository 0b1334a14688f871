"""The console in Chromium, with the certified `oidc-provider`, and with axe-core as the judge of each page."""

import contextlib
import hashlib
import http.server
import json
import threading

import pytest

from console import JUDGES, SECRET_PARAMETER, link, proposed_by_job, provider_of
from gate import gate_of_its_own
from mischief import Post, hold_in_configuration
from patience import wait_until
from runs import ACTIONS
from tests import npm
from tests.page import chromium

pytestmark = [pytest.mark.skipif(chromium.PROGRAM is None, reason=chromium.MISSING), pytest.mark.xdist_group("console")]

WIDE, PHONE = (1280, 900), (320, 844)
MARKUP = "<img src=x onerror=alert(1)> & <b>bold</b>"
COOKIE = "__Host-plangate-session"
SERIOUS = """axe.run().then(result => result.violations.filter(one => ['serious', 'critical'].includes(one.impact))
  .map(one => `${one.id}: ${one.nodes[0].html}`))"""


@pytest.fixture(scope="module")
def world():
    npm.installed(JUDGES)
    with gate_of_its_own("console") as own:
        yield own
        own.scan_for_secrets()


@pytest.fixture(scope="module")
def browser():
    with chromium.Chromium() as started:
        yield started


def text(browser):
    return browser.evaluate("document.body.innerText")


def session(browser):
    return next(one["value"] for one in browser.call("Network.getCookies")["cookies"] if one["name"] == COOKIE)


def judge(browser, world, place):
    """Opens a page on a wide light screen and on a dark phone."""
    browser.view(*WIDE)
    browser.open(world.outputs["ConsoleUrl"] + place)
    complaints = [one["params"]["entry"] for one in browser.events if one.get("method") == "Log.entryAdded"]
    assert [one for one in complaints if one["source"] != "network"] == [], place
    assert not any(one.get("method") == "Runtime.exceptionThrown" for one in browser.events), place
    assert browser.evaluate("[document.querySelectorAll('img').length, performance.getEntriesByType('resource').length]") == [0, 0], place
    world.heard(f"console: {place}", browser.evaluate("document.documentElement.outerHTML"))
    browser.evaluate((JUDGES / "node_modules/axe-core/axe.min.js").read_text() + ";0")
    assert browser.evaluate(SERIOUS) == [], place
    browser.view(*PHONE, dark=True)
    assert browser.evaluate(SERIOUS) == [], place
    assert browser.evaluate("document.documentElement.scrollWidth") <= PHONE[0], place
    return text(browser)


@contextlib.contextmanager
def other_site(page):
    """Serves a page under the console's own domain, as the API of another account of AWS would be. So the browser sends its cookies along."""
    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            self.send_response(200)
            self.send_header("Content-Type", "text/html")
            self.end_headers()
            self.wfile.write(page.encode())

    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield f"http://other.execute-api.localhost:{server.server_port}/"
        server.shutdown()


def sign_in_at_provider(browser, name):
    browser.click("a.primary")
    browser.evaluate(f"document.querySelector('[name=login]').value = {json.dumps(name)}; document.querySelector('[name=password]').value = 'x'")
    browser.click("[type=submit]")
    browser.click("[type=submit]")  # the consent


def test_bob_reads_approves_with_keys_and_watches_the_apply(world, workspace, browser):
    everything = (*ACTIONS, "read-outputs")
    network = workspace(grants={"alice": everything, "bob": everything})
    shop = workspace(spec={"name": MARKUP, "reads": [{"workspace": network.id}]}, grants={"alice": everything, "bob": everything})
    post = Post(world, "console")
    network.configure(f'resource "terraform_data" "held" {{\n  {hold_in_configuration(post)}\n}}\n', "held.tf")
    runs = [proposed_by_job(each, MARKUP, 42) for each in (network, shop)]
    held, other = [run.wait("awaiting_approval") for run in runs]

    assert "plangate console" in judge(browser, world, "/")
    browser.open(link(world.person("bob")))
    assert MARKUP in judge(browser, world, "/")
    browser.click(".hint a")
    together = browser.evaluate("location.pathname + location.search")
    assert "(0 of 2)" in judge(browser, world, together)
    for place in ("/workspaces", "/dependencies", "/runs", f"/workspaces/{shop.id}", f"/workspaces/{shop.id}/settings", f"/runs/{other.id}"):
        assert MARKUP[:11] in judge(browser, world, place), place

    # Enter in the field of the reason decides nothing, or the run would have only the first part of it.
    browser.evaluate("document.querySelector('#decision summary').click(); document.querySelector('[value=reject]').click()")
    assert browser.evaluate("document.activeElement.name") == "reason"
    browser.write(MARKUP)
    browser.key("Enter", "\r")
    browser.write(", no")
    browser.click("[value=reject]")
    other.ended_well("rejected")
    assert other.record["decision"]["reason"] == f"{MARKUP}, no"

    browser.view(*PHONE, scripts=False)
    browser.open(f"{world.outputs['ConsoleUrl']}/runs/{held.id}")
    browser.evaluate("document.querySelector('#settings summary').focus()")
    browser.key("Tab")
    browser.write(MARKUP)
    browser.key("Enter", "\r")
    browser.write(", yes")
    browser.key("Tab")
    browser.key("Enter", "\r")
    post.reached()
    assert (held.record["decision"]["surface"], held.record["decision"]["projection"]) == ("console", held.digest)
    assert held.record["decision"]["reason"] == f"{MARKUP}, yes"

    def shows(words):
        try:
            return words in text(browser)
        except RuntimeError:  # the page is being loaded again
            return False
    judge(browser, world, f"/runs/{held.id}")
    wait_until(lambda: shows("in progress"), "the page to show the resource in progress")
    post.open()
    held.ended_well("applied")
    wait_until(lambda: shows("Applied") and not shows("in progress"), "the page to show the end by itself")
    assert "Executing" in "".join(held.log("apply")) and "Executing" not in judge(browser, world, f"/runs/{held.id}")
    assert "terraform_data.held" in judge(browser, world, f"/workspaces/{network.id}/outputs")
    assert judge(browser, world, "/decisions").count("in the console") == 2


def test_a_person_without_a_terminal_signs_in_at_the_provider_and_only_a_fresh_own_form_counts(world, workspace, browser):
    shop, console = workspace(), world.outputs["ConsoleUrl"]
    run = shop.waiting()
    browser.view(*WIDE)
    browser.call("Network.clearBrowserCookies")
    with provider_of(world) as (issuer, client_secret):
        # A stranger gets a code, and nothing else.
        browser.open(f"{console}/runs/{run.id}")
        sign_in_at_provider(browser, "id-of-dana")
        assert "not linked" in text(browser) and shop.name not in text(browser)
        _, *link, _ = browser.evaluate("document.querySelector('.command').textContent").split()
        world.admin.cli(*link, "dana", "--yes", expect=2)  # nobody has this name yet
        grant = {"person": "dana", "workspaces": [shop.id], "actions": ["read", "approve"]}
        etag = world.document("grant", "dana", grant)["document"]["etag"]
        world.admin.cli(*link, "dana", expect=2)  # nobody can be asked
        linked = world.admin.cli(*link, "dana", "--yes")
        assert linked.json["document"]["spec"]["oidc"] == [{"issuer": issuer, "subject": "id-of-dana"}] and "id-of-dana@example.com" in linked.err
        assert world.admin.cli(*link, "bob", "--yes", expect=None).json["error"]["reason"] == "not-found"
        browser.click("a.primary")
        assert browser.evaluate("location.href") == f"{console}/runs/{run.id}" and shop.name in text(browser)

        token = browser.evaluate("document.querySelector('[name=token]').value")
        with other_site(f'<form method=post action="{console}/decide"><input name=token value="{token}"><button name=action value=approve>') as address:
            browser.open(address)
            browser.click("button")
        assert "another site" in text(browser)

        browser.open(f"{console}/runs/{run.id}")
        etag = world.document("grant", "dana", {**grant, "until": "2020-01-01T00:00:00Z"}, etag)["document"]["etag"]
        browser.click("[value=approve]")
        assert "Nothing was done" in text(browser)
        browser.open(f"{console}/runs/{run.id}")
        assert "Not available to you" in text(browser)
        world.document("grant", "dana", grant, etag)

        browser.open(f"{console}/runs/{run.id}")
        secrets = [session(browser)]
        world.edit(f"SESSION#{digest_of(secrets[0])}", "SESSION", lambda body: body.update(until="2020-01-01T00:00:00Z"))
        browser.click("[value=approve]")
        assert "Your session has ended" in text(browser) and run.status == "awaiting_approval"

        browser.click("a.primary")
        secrets.append(session(browser))
        browser.click(f"[href='/runs/{run.id}']")
        form = browser.evaluate("document.querySelector('#decision').outerHTML")
        browser.click("[value=approve]")
        run.ended_well("applied")
        assert run.record["decision"]["by"] == {"kind": "oidc", "person": "dana", "issuer": issuer, "subject": "id-of-dana"}

        browser.open(f"{console}/workspaces")
        browser.evaluate(f"document.querySelector('main').innerHTML = {json.dumps(form)}")
        browser.click("[value=approve]")
        assert browser.evaluate("location.pathname") == f"/runs/{run.id}" and "decision-without-effect" not in run.happened()

    found = world.search.places([client_secret, *secrets])
    assert {place for places in found.values() for place in places} == {f"ssm://{SECRET_PARAMETER}"}


def digest_of(secret):
    return hashlib.sha256(bytes.fromhex(secret)).hexdigest()
