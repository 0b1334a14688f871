"""Profiles and grants for namespaces: a team's pipeline creates workspaces within its limits, and the team's people change infrastructure there."""

import json
import secrets
from collections.abc import Callable
from typing import Any

import pytest

from local.stack import ACCOUNT, ROOT

# The names in this example are those that infra/workspace.yaml gives the resources of a workspace.
EXAMPLE = json.loads((ROOT / "docs/schemas/examples/profile.v1.json").read_text())[0]


class Team:
    """A namespace with a profile, and the pipeline that may write three workspaces there."""

    def __init__(self, world: Any) -> None:
        self.world, self.name = world, f"team-{secrets.token_hex(4)}"
        engine = {"name": world.gate.engine.name, "version": world.gate.engine.version}
        fixed, settable = {**EXAMPLE["workspace"], "engine": engine, "policy": "default"}, {**EXAMPLE["settable"], "name": {}, "secrets": {}}
        world.document("profile", self.name, {"workspace": fixed, "settable": settable})
        self.pipeline = world.stranger(f"{self.name}-ci")
        iam = [{"account": ACCOUNT, "role": self.pipeline.name}]
        world.document("principal", self.pipeline.name, {"person": self.pipeline.name, "bot": True, "iam": iam})
        limits = {"kinds": ["workspace", "policy"], "names": [f"{self.name}-*"], "profiles": [self.name], "workspaces": 3}
        self.grant(self.pipeline.name, "read", "configure", limits=limits)

    def grant(self, person: str, *actions: str, **more: Any) -> None:
        """Grants somebody these actions in the namespace."""
        self.world.document("grant", f"{self.name}-{secrets.token_hex(4)}", {"person": person, "namespaces": [self.name], "actions": actions, **more})

    def put(self, identity: str, spec: dict[str, Any], etag: str | None = None, kind: str = "workspaces", **more: Any) -> Any:
        """Writes a document as the pipeline. Returns it, or why it is refused."""
        body = {"etag": etag, "request_id": secrets.token_hex(8), "namespace": self.name, "owner": self.name, "spec": spec, **more}
        status, answer = self.pipeline.call("PUT", f"/v1/{kind}/{identity}", body)
        return answer["document"] if status == 200 else (status, answer["error"]["reason"])

    def own(self, spec: dict[str, Any]) -> dict[str, Any]:
        """What the team writes of a workspace with this spec."""
        return {"profile": self.name, **{field: spec[field] for field in ("name", "secrets", "sealed_key")}}


@pytest.fixture
def team(world: Any) -> Team:
    return Team(world)


@pytest.fixture
def shop(team: Team, workspace: Callable[..., Any]) -> Any:
    """A workspace that the pipeline has created, after its stack was deployed. Nobody has a grant for it alone, except yolanda."""
    return workspace(
        spec={"name": f"{team.name}-shop"}, grants={"yolanda": ["read"]}, write=lambda shop: team.put(shop.id, team.own(shop.spec))["etag"])


@pytest.mark.story
def test_a_team_creates_a_workspace_and_changes_infrastructure_there(world: Any, team: Team, shop: Any) -> None:
    assert world.person("alice").refused("GET", f"/v1/workspaces/{shop.id}") == (403, "not-permitted")
    team.grant("alice", "read", "propose", until="2099-12-31")
    team.grant("bob", "read", "approve")
    run = shop.waiting()
    assert run.approve(by="alice", expect=3).reason == "not-permitted"
    run.approve(by="bob")
    run.wait("applied")
    team.grant("carol", "read", until="2020-12-31")
    assert world.person("carol").refused("GET", f"/v1/workspaces/{shop.id}") == (403, "not-permitted")


def test_a_pipeline_writes_workspaces_within_its_limits(world: Any, team: Team, shop: Any) -> None:
    own = team.own(shop.spec)
    shown = team.pipeline.ask("GET", f"/v1/workspaces/{shop.id}")["document"]
    assert shown["spec"] == {**shop.stored_spec(), "drift_hours": 24}
    assert shown["profile"] == {"profile": team.name, "set": {field: own[field] for field in own if field != "profile"}}
    changed = team.put(shop.id, {**own, "drift_hours": 48}, shown["etag"])
    assert changed["spec"] == {**shop.stored_spec(), "drift_hours": 48}

    new = json.loads(world.admin.cli("workspace", "new-id").out)["id"]
    second = {**own, "name": f"{team.name}-second", "secrets": []}
    assert team.put(new, {**second, "name": "other"}) == (403, "not-permitted")
    assert team.put(new, second, namespace="tests") == (403, "not-permitted")
    assert team.put(new, {**second, "policy": "default"}) == (400, "invalid-document")
    assert team.put(new, {**second, "drift_hours": 1}) == (400, "invalid-document")
    assert team.put(new, second)["spec"]["state"]["bucket"] == shop.bucket.replace(shop.id, new)
    # A policy decides who approves, so it waits for a person.
    team.put(f"{team.name}-policy", {"schema": "plangate.policy.v1"}, kind="policies")
    assert world.admin.refused("GET", f"/v1/policies/{team.name}-policy") == (404, "not-found")
