"""The console's buttons in Chromium, at a phone's width: each is pressed twice, and says what it does and what it has done."""

import json
import pathlib

import pytest

from console import link
from gate import gate_of_its_own
from runs import ACTIONS
from tests.page import chromium

pytestmark = pytest.mark.skipif(chromium.PROGRAM is None, reason=chromium.MISSING)

PHONE = 390, 844
# Chromium may drop the first of two quick submissions before it is sent. This one always arrives.
FIRST_CLICK = "fetch('/act', {method: 'POST', body: new URLSearchParams(new FormData(document.querySelector(%s))), keepalive: true}); 0"


class Phone:
    """A browser that leaves a picture of each state in `pictures`."""

    def __init__(self, browser: chromium.Chromium, console: str, pictures: pathlib.Path) -> None:
        self.browser, self.console, self.pictures = browser, console, pictures
        browser.view(*PHONE)

    def look(self, name: str) -> str:
        """The text of the open page, which must fit."""
        self.browser.picture(self.pictures / f"{name}.png", whole=True)
        assert self.browser.evaluate("document.documentElement.scrollWidth") <= PHONE[0], name
        return self.browser.evaluate("document.querySelector('main').innerText")

    def offers(self, place: str, button: str) -> bool:
        """Opens a page."""
        self.browser.open(self.console + place)
        return self.browser.evaluate(f"document.querySelector('form.{button}') !== null")

    def confirmation(self, place: str, button: str) -> str:
        """Unfolds a button, and writes a reason."""
        assert self.offers(place, button), self.look("missing")
        text = self.browser.evaluate(f"""(form => {{
          form.querySelector('summary')?.click();
          if (form.reason) form.reason.value = 'it was <b>only</b> a trial';
          return form.innerText;
        }})(document.querySelector('form.{button}'))""")
        self.look(button)
        return text

    def double_click(self, button: str) -> str:
        """Returns the id at the end of the URL that it leads to."""
        self.browser.evaluate(FIRST_CLICK % json.dumps(f"form.{button}"))
        self.browser.click(f"form.{button} button")
        path = self.browser.evaluate("location.pathname")
        assert path != "/act", self.look("refused")
        return path.rpartition("/")[2]


def test_a_double_click_starts_nothing_twice_and_shows_the_result(tmp_path):
    with gate_of_its_own("presses") as world, chromium.Chromium() as browser:
        shop = world.workspace(tmp_path / "shop", grants=dict.fromkeys(("alice", "bob", "carol"), ACTIONS))
        phone, page = Phone(browser, world.outputs["ConsoleUrl"], tmp_path), f"/workspaces/{shop.id}"
        browser.open(link(world.person("carol")))

        def opened():
            return [event["what"]["run"] for event in shop.ledger() if event["what"]["type"] == "run-opened"]

        first = shop.applied().settled()
        assert not phone.offers(page, "roll-back")
        phone.confirmation(page, "check-drift")
        check = shop.run(phone.double_click("check-drift"))
        check.ended_well("no_changes")
        assert opened() == [first.id, check.id]

        shop.edit("Summer sale", "Winter sale")
        second = shop.applied().settled()
        assert first.id in phone.confirmation(page, "roll-back")
        canceled = shop.run(phone.double_click("roll-back")).wait("awaiting_approval")
        assert opened()[2:] == [second.id, canceled.id] and not phone.offers(page, "roll-back")
        phone.look("rollback-in-progress")
        assert canceled.id in phone.confirmation(f"/runs/{canceled.id}", "cancel")
        assert phone.double_click("cancel") == canceled.id and canceled.end() == "canceled"

        shop.configure('resource "terraform_data" "broken" {\n  colour = "red"\n}\n', "broken.tf")
        failed = shop.propose()
        assert failed.end() == "failed"
        phone.confirmation(f"/runs/{failed.id}", "retry")
        retried = shop.run(phone.double_click("retry"))
        assert retried.end() == "failed" and opened()[4:] == [failed.id, retried.id]

        assert retried.id in phone.confirmation("/", "clear")
        phone.double_click("clear")
        assert phone.look("cleared").count("carol cleared the failed plan") == 1
        assert not phone.offers("/", "clear") and retried.happened().count("run-dismissed") == 1

        shop.change(automatic_approval=True)
        rollback = shop.run(world.person("alice").cli("rollback", shop.name).json["run"]["id"])
        rollback.wait("awaiting_approval").approve()
        rollback.ended_well("applied")
        assert not phone.offers(page, "roll-back")
        assert "ends the pause" in phone.confirmation(page, "dismiss")
        phone.double_click("dismiss")
        assert phone.look("dismissed").count("ended the pause") == 1
        browser.open(f"{phone.console}/runs/{rollback.id}")
        assert "it was <b>only</b> a trial" in phone.look("dismissed-run")

        state = json.loads(shop.state()[0])
        state["resources"] = [each for each in state["resources"] if each["name"] != "banner"]
        shop.put_state(json.dumps(state | {"serial": state["serial"] + 1}))
        phone.confirmation(page, "check-drift")
        drifted = shop.run(phone.double_click("check-drift"))
        drifted.ended_well("planned")
        undos = set()
        for place in (page, f"/runs/{drifted.id}"):
            assert rollback.id in phone.confirmation(place, "undo-drift")
            undos.add(phone.double_click("undo-drift"))
        assert [*undos] == opened()[-1:]
