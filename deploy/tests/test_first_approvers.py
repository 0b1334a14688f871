"""The first list of approvers, which the installer stores."""

import pathlib
from types import SimpleNamespace
from typing import Any

import pytest

from deploy import approvers
from deploy.account import Account

WORKSPACE = "ws-0123456789abcdef"
NAME = f"/plangate/{WORKSPACE}/approvers/1"
PEOPLE = {"ana": ["ssh-ed25519 AAAA1", "ssh-ed25519 AAAA2"], "ben": ["ssh-ed25519 AAAA3"]}


class Parameters:
    """SSM."""

    def __init__(self, **values: str) -> None:
        self.values = values

    def get_parameters(self, Names: list[str]) -> dict[str, Any]:
        return {"Parameters": [{"Name": name, "Value": self.values[name]} for name in Names if name in self.values]}

    def put_parameter(self, Name: str, Value: str, Type: str, Tier: str) -> None:
        assert Name not in self.values and (Type, Tier) == ("String", "Intelligent-Tiering")
        self.values[Name] = Value


def account(parameters: Parameters) -> Account:
    return Account(SimpleNamespace(region_name="eu-central-1"), 0, {"ssm": parameters})


@pytest.mark.parametrize(("settings", "required"), [({}, "1"), ({"required": 2}, "2")])
def test_the_command_line_writes_the_list_and_onboarding_stores_it_once(
        capsys: pytest.CaptureFixture[str], settings: dict[str, Any], required: str) -> None:
    asked = []

    def ask(*arguments: str) -> None:
        asked.append((*arguments[:2], *arguments[3:]))
        pathlib.Path(arguments[2], "1.json").write_text("the list")

    parameters = Parameters()
    assert approvers.write_first_list(account(parameters), SimpleNamespace(ask=ask), WORKSPACE, {"people": PEOPLE, **settings})
    added = [text for person, keys in PEOPLE.items() for key in keys for text in ("--add", f"{person}={key}")]
    assert asked == [("approvers", "change", "--workspace", WORKSPACE, "--require", required, *added)]
    assert parameters.values == {NAME: "the list"}
    assert not approvers.write_first_list(account(parameters), SimpleNamespace(), WORKSPACE, {"people": {"eve": ["ssh-ed25519 AAAA4"]}})
    assert parameters.values == {NAME: "the list"}
    said = capsys.readouterr().out
    assert "these people can sign: ana, ben" in said and "Change the list with `plangate approvers`" in said
