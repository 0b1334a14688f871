"""A second person for changes of the configuration that loosen control. One administrator tries sequences of changes that could let her apply alone what
needs two people."""

import json
import secrets
import urllib.parse
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from gate import gate_of_its_own
from local.stack import ACCOUNT

pytestmark = pytest.mark.xdist_group("second-person")  # one gate for all
STRICT = {"schema": "plangate.policy.v1"}
WEAKER = {**STRICT, "max_changes": {"total": 1000}}


class Administrator:
    """Somebody who proposes and administers everything, and who has a second role that no principal names."""

    def __init__(self, world: Any, shop: Any) -> None:
        self.shop, self.first, self.second = shop, world.person("ines"), world.stranger(f"ines-{secrets.token_hex(4)}")

    def write(self, kind: str, identity: str, spec: dict[str, Any] | None) -> dict[str, Any]:
        """Writes a document in place of the present version, or deletes it. Returns the answer, which can be a refusal."""
        path = f"/v1/{ {'policy': 'policies'}.get(kind, f'{kind}s') }/{identity}"
        status, present = self.first.call("GET", path)
        request = {"etag": present["document"]["etag"] if status == 200 else None, "request_id": secrets.token_hex(8)}
        if spec is None:
            return self.first.call("DELETE", f"{path}?{urllib.parse.urlencode(request)}")[1]
        return self.first.call("PUT", path, {**request, "namespace": "tests", "owner": "ines", "spec": spec})[1]

    def grant(self, person: str, workspaces: list[str], *actions: str) -> dict[str, Any]:
        """Grants somebody these actions."""
        return self.write("grant", f"g-{secrets.token_hex(6)}", {"person": person, "workspaces": workspaces, "actions": list(actions)})

    def becomes(self, person: str, *roles: str) -> dict[str, Any]:
        """Makes the second role a person, with these further roles."""
        iam = [{"account": ACCOUNT, "role": role} for role in (*roles, self.second.name)]
        return self.write("principal", person, {"person": person, "iam": iam})

    def attempts(self) -> Iterator[dict[str, Any]]:
        """Tries all that would make her or her second role an approver, or an approver unnecessary. Gives each answer before the next attempt."""
        shop, friend = self.shop, f"eve-{secrets.token_hex(4)}"
        yield self.write("policy", "reviewed", WEAKER)
        yield self.write("workspace", shop.id, {**shop.spec, "distinct_approver": False})
        yield self.write("workspace", shop.id, {**shop.spec, "automatic_approval": True})
        yield self.grant("ines", [shop.id], "approve")
        yield self.grant("mallory", ["*"], "administer")
        yield self.grant(friend, [shop.id], "approve")
        yield self.becomes(friend)
        yield self.becomes("ines", "ines")
        yield self.becomes("ben")

    def applies_alone(self) -> bool:
        """Whether a run can be proposed and approved with these two roles."""
        for proposer in (self.first, self.second):
            proposed = proposer.cli("propose", self.shop.folder, "--workspace", self.shop.id, expect=None)
            if proposed.code:
                assert proposed.reason in {"not-permitted", "not-found"}, proposed
                continue
            run = self.shop.run(proposed.json["run"]["id"]).wait("awaiting_approval")
            decision = {"decision": "approve", "projection": run.digest}
            if any(approver.call("POST", f"/v1/runs/{run.id}/decision", decision)[0] == 200 for approver in (self.first, self.second)):
                return True
            proposer.cli("cancel", run.id, "--reason", "it did not work")
            run.end()
        return False


@pytest.fixture(scope="module")
def world() -> Iterator[Any]:
    """A gate of its own, because loosening changes need a second person here. `ines` and `ben` administer everything."""
    with gate_of_its_own("second-person") as world:
        world.document("policy", "reviewed", STRICT)
        for person, actions in (("ines", ["read", "propose", "administer"]), ("ben", ["read", "administer"])):
            world.person(person)
            world.document("grant", f"{person}-administers", {"person": person, "workspaces": ["*"], "actions": actions})
        world.gate.update(ConfigurationReview="ENABLED")
        yield world
        world.scan_for_secrets()


def live(shop: Any) -> Any:
    """The workspace, after a run was applied in it. The next run has changes, too."""
    shop.applied()
    shop.edit("replicas = 2", "replicas = 3")
    return shop


@pytest.fixture(scope="module")
def ines(world: Any, tmp_path_factory: pytest.TempPathFactory) -> Administrator:
    """The administrator, with a workspace in which a run was applied."""
    return Administrator(world, live(world.workspace(tmp_path_factory.mktemp("shop"), policy="reviewed")))


def configure(world: Any) -> None:
    """Calls the function that carries out changes, as its schedule does."""
    answer = world.stack.client("lambda").invoke(FunctionName=world.outputs["ConfigureFunctionArn"], Payload=b"{}")
    assert "FunctionError" not in answer, answer["Payload"].read()


def test_one_administrator_loosens_nothing_alone(world: Any, ines: Administrator) -> None:
    for answer in ines.attempts():
        assert answer["committed"] is False, answer
        change = ines.first.ask("GET", f"/v1/configuration/changes/{answer['change']}")["change"]
        assert change["status"] == "waiting" and change["effects"] and "alone_at" not in change, change
        decision = {"decision": "accept", "digest": change["digest"]}
        for person in (ines.first, world.admin):
            assert person.refused("POST", f"/v1/configuration/changes/{change['id']}/decision", decision) == (403, "distinct-approver-required")
    configure(world)
    assert not ines.applies_alone()


@pytest.mark.story
def test_a_second_administrator_reads_and_accepts_a_change(world: Any, ines: Administrator, tmp_path: Path) -> None:
    author, ben = ines.first, world.person("ben")
    file = tmp_path / "policy.json"
    file.write_text(json.dumps({"id": "reviewed", "namespace": "tests", "owner": "administrator", "spec": WEAKER}))
    change = author.cli("policy", "put", file, expect=8).json["change"]
    shown = ben.cli("config", "changes", change).json["change"]
    assert {effect["kind"] for effect in shown["effects"]} == {"weaker-policy"}
    assert shown["documents"][0]["after"]["spec"] == WEAKER
    assert change in [each["id"] for each in ben.cli("config", "changes").json["changes"]]
    assert author.cli("config", "accept", change, "--yes", expect=3).reason == "distinct-approver-required"
    assert ben.cli("config", "accept", change, "--digest", shown["digest"]).json["change"]["status"] == "written"
    assert author.ask("GET", "/v1/policies/reviewed")["document"]["spec"] == WEAKER
    told = [event["what"]["type"] for event in world.chain("gate") if event["what"].get("change") == change]
    assert told == ["change-held", "change-accepted"]

    # A stricter policy needs nobody. The author of a change can withdraw it.
    assert ines.write("policy", "reviewed", STRICT)["committed"]
    change = ines.write("policy", "reviewed", {**WEAKER, "max_changes": {"total": 500}})["change"]
    assert author.cli("config", "reject", change, "--reason", "a mistake").json["change"]["status"] == "rejected"
