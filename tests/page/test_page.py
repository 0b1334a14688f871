"""The page in Chromium: on a phone and on a wide screen, with keys alone, without scripts, and with hostile text."""

import json
import pathlib

import pytest

from local import recorded

from . import chromium, first_screen, pages, plans

pytestmark = pytest.mark.skipif(chromium.PROGRAM is None, reason=chromium.MISSING)

PHONE, WIDE = (390, 844), (1200, 900)
SEARCH = "field = document.querySelector('[type=search]'); field.value = {}; field.dispatchEvent(new Event('input'))"
# What a reader sees: elements that are neither hidden nor in something folded.
SEEN = "[...document.querySelectorAll({})].filter(one => one.checkVisibility()).map(one => one.textContent)"
# The lowest contrast of a text with the nearest background behind it, as WCAG computes it.
CONTRAST = """(() => {
  const rgb = text => text.match(/[\\d.]+/g).map(Number);
  const light = colour => colour.slice(0, 3).map(c => c / 255).map(c => c <= .04045 ? c / 12.92 : ((c + .055) / 1.055) ** 2.4)
    .reduce((sum, c, place) => sum + c * [.2126, .7152, .0722][place], 0);
  const behind = node => { const back = rgb(getComputedStyle(node).backgroundColor); return back[3] === 0 ? behind(node.parentElement) : back; };
  const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT), found = [];
  while (texts.nextNode()) {
    const node = texts.currentNode.parentElement;
    if (!texts.currentNode.data.trim() || !node.checkVisibility() || node.matches('script, style')) continue;
    const [one, other] = [light(rgb(getComputedStyle(node).color)), light(behind(node))];
    found.push([(Math.max(one, other) + .05) / (Math.min(one, other) + .05), texts.currentNode.data.slice(0, 40)]);
  }
  return found.sort((one, other) => one[0] - other[0])[0];
})()"""


@pytest.fixture(scope="module")
def browser():
    with chromium.Chromium() as started:
        yield started


def seen(browser, selector):
    return browser.evaluate(SEEN.format(json.dumps(selector)))


def search(browser, text):
    browser.evaluate(SEARCH.format(json.dumps(text)))
    return browser.evaluate("document.querySelector('output').value")


def complaints(browser):
    """Errors of scripts, and what the content security policy has blocked."""
    return [event["params"] for event in browser.events if event.get("method") in ("Log.entryAdded", "Runtime.exceptionThrown")]


@pytest.mark.parametrize("count", plans.SIZES)
@pytest.mark.slow
def test_the_page_can_be_read_searched_and_filtered_on_any_screen(browser, tmp_path, count):
    page = pages.of_run(plans.SIZES[count](), tmp_path)
    assert page.stat().st_size < 2_000_000
    for width, height in (PHONE, WIDE):
        browser.view(width, height)
        browser.open(page)
        assert browser.evaluate("document.documentElement.scrollWidth") <= width, "it scrolls sideways"
        address = {3: "aws_db_instance.orders", 31: 'aws_subnet.private["b"]', 300: 'room["room-230"]', 5000: "server_4711"}[count]
        assert search(browser, address.upper()).startswith("1 of ")
        assert address in "".join(seen(browser, "main b"))
        assert len(seen(browser, "main > section")) == 1
        assert search(browser, "nothing has this") == f"0 of {browser.evaluate('entries.length')}"
        assert search(browser, "") == ""
        assert len(seen(browser, "main > section")) == browser.evaluate("sections.length")
    assert complaints(browser) == []


def test_critical_findings_are_on_the_first_screen_of_a_phone(browser, tmp_path):
    plan = json.loads((pages.ROOT / recorded.EXAMPLE / "plan.json").read_text())
    plan["resource_changes"] += plans.thirty_one()["resource_changes"]
    run = pages.of_run(plan, tmp_path, purpose={"message": "Key the ledger by entry, " * 20})
    browser.view(*first_screen.PHONE)
    for page in (run, pages.of_review(plan, tmp_path, 1), pages.of_review(plan, tmp_path, 30)):
        browser.open(page)
        assert len(first_screen.critical_findings(browser)) >= 2, page


def test_a_search_finds_values_and_folds_again_what_it_unfolded(browser, tmp_path):
    browser.view(*WIDE)
    browser.open(pages.of_plan(plans.three_hundred(), tmp_path))
    shown = seen(browser, "li")
    assert len(shown) == 8, "the first of 299 resources"
    assert search(browser, "room-230 threshold") == "1 of 300"
    assert seen(browser, "li") == ['aws_cloudwatch_metric_alarm.room["room-230"]']
    assert browser.evaluate("CSS.highlights.get('found').size") >= 2
    search(browser, "")
    assert seen(browser, "li") == shown
    browser.evaluate("document.querySelector('[role=search] button').click()")
    assert len(seen(browser, "li")) == 299


def test_keys_are_enough(browser, tmp_path):
    browser.view(*WIDE)
    browser.open(pages.of_run(plans.thirty_one(), tmp_path))

    def focus():
        return browser.evaluate("document.activeElement.matches('summary') ? 'summary' : document.activeElement.value")

    for target in browser.evaluate("[...document.querySelectorAll('header a, header summary')].map(one => one.href ?? one.tagName)"):
        browser.key("Tab")
        assert browser.evaluate("document.activeElement.href ?? document.activeElement.tagName") == target
    browser.key("Tab")
    browser.write("bastion")
    assert focus() == "bastion" and len(seen(browser, "main > section > details")) == 1
    search(browser, "")
    browser.key("Tab")
    assert focus() == "destroy"
    browser.key(" ", " ")
    assert len(seen(browser, "main > section")) == 1
    assert browser.evaluate("getComputedStyle(document.activeElement.parentElement).outlineStyle") == "solid", "the focus can be seen"
    browser.key(" ", " ")
    while focus() != "summary":
        browser.key("Tab")
    assert browser.evaluate("document.activeElement.parentElement.open")
    browser.key("Enter", "\r")
    assert not browser.evaluate("document.activeElement.parentElement.open")


def test_a_screen_reader_finds_landmarks_headings_and_names(browser, tmp_path):
    browser.view(*WIDE)
    browser.open(pages.of_run(plans.thirty_one(), tmp_path))
    nodes = [node for node in browser.call("Accessibility.getFullAXTree")["nodes"] if not node["ignored"]]
    names = [(node["role"]["value"], node.get("name", {}).get("value", "")) for node in nodes]
    roles = {role for role, _ in names}
    assert {"banner", "search", "main", "contentinfo", "status"} <= roles
    headings = {name for role, name in names if role == "heading"}
    assert {"payments-production", "Deletions (1)", "New resources (20)"} <= headings
    assert all(name for role, name in names if role in ("searchbox", "checkbox", "button", "DisclosureTriangle"))
    assert ("searchbox", "Search in addresses and values") in names and ("checkbox", "Deletions (1)") in names


@pytest.mark.parametrize("dark", [False, True])
def test_every_text_has_enough_contrast(browser, tmp_path, dark):
    browser.view(*WIDE, dark=dark)
    browser.open(pages.of_run(plans.thirty_one(), tmp_path))
    background = browser.evaluate("getComputedStyle(document.body).backgroundColor")
    assert (max(map(int, background[4:-1].split(","))) < 64) == dark, background
    ratio, text = browser.evaluate(CONTRAST)
    assert ratio >= 4.5, text


def test_everything_can_be_read_without_scripts(browser, tmp_path):
    page = pages.of_run(plans.thirty_one(), tmp_path)
    browser.view(*PHONE, scripts=False)
    try:
        browser.open(page)
        assert len(seen(browser, "main > section > details > summary")) > 15
        assert seen(browser, "form, form *") == [], "controls without effect"
        assert any(" UTC" in text for text in seen(browser, "time"))
    finally:
        browser.view(*PHONE)


def test_hostile_text_is_shown_as_it_is(browser, tmp_path):
    text = '</b></details></script><script>window.hacked = 1</script><img src=x onerror="hacked = 1"><a href="javascript:1">here</a> a  b'
    plan = plans.document(
        [plans.change(f'aws_x.y[{json.dumps(text)}]', {"value": "x", text: "1"}, {"value": text, text: "2"}), plans.change("aws_x.gone", {"id": text}, None)],
        output_changes={"output": {"actions": ["create"], "after": text}}, variables={"one": {"value": text}},
        configuration={"root_module": {"variables": {"one": {"default": text}}}})
    browser.view(*WIDE)
    browser.open(pages.of_run(plan, tmp_path, purpose={"message": text, "branch": text}))
    assert browser.evaluate("window.hacked") is None
    assert browser.evaluate("document.querySelectorAll('img, a:not([href^=\"#resource-\"]), iframe, object, script').length") == 1
    assert complaints(browser) == []
    # Two spaces stay two.
    assert browser.evaluate("document.body.innerText").count("here</a> a  b") >= 6


def test_a_page_loads_nothing_from_elsewhere(browser, tmp_path):
    browser.view(*WIDE)
    browser.call("Network.enable")
    page = pages.of_plan(plans.three(), tmp_path)
    browser.open(page)
    asked = {event["params"]["request"]["url"] for event in browser.events if event.get("method") == "Network.requestWillBeSent"}
    assert asked == {pathlib.Path(page).as_uri()}


def test_the_status_of_a_thousand_workspaces_can_be_read_searched_and_filtered(browser, tmp_path):
    page = pages.of_status(tmp_path, 1000)
    for size, dark in ((PHONE, True), (WIDE, False)):
        browser.view(*size, dark=dark)
        browser.open(page)
        assert browser.evaluate("document.documentElement.scrollWidth") <= size[0], "it scrolls sideways"
        assert seen(browser, "h2") == ["Waiting for you", "Needs attention", "In progress", "Recent runs", "All workspaces"]
        assert browser.evaluate("document.querySelector('#waiting code').getBoundingClientRect().bottom") < size[1]
        assert browser.evaluate(CONTRAST)[0] >= 4.5
        assert (search(browser, "SERVICE-471"), seen(browser, "main dt")) == ("1 of 1006", ["service-471"])
        assert (search(browser, "<img"), browser.evaluate("document.images.length")) == ("1 of 1006", 0)
        search(browser, "network")
        browser.evaluate("document.querySelector('[value=problems]').click()")
        assert seen(browser, "main code") == ["plangate drift undo network"]
        assert complaints(browser) == []
