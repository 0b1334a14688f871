"""The configuration of the gate from a folder: 200 workspaces in 20 namespaces are applied, changed and partly deleted."""

import json
import secrets
import subprocess
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from faults import Faults
from gate import gate_of_its_own
from local import deploy
from local.stack import ACCOUNT, REGION
from mischief import kill_function

pytestmark = pytest.mark.xdist_group("configuration")  # one gate for all
TEAMS, WORKSPACES = 20, 200
SOURCE = "github.com/acme/plangate-config"
# What the ids of workspaces are made of.
LETTERS = "0123456789abcdefghjkmnpqrstvwxyz"
Document = dict[str, Any]


@pytest.fixture(scope="module")
def world(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Any]:
    """A gate of its own, because hundreds of workspaces would slow down other tests. It has infrastructure and two administrators."""
    with gate_of_its_own("configuration") as world:
        for name in ("olga", "otto"):
            world.person(name)
            world.grant(name, ["*"], ["read", "administer"])
        world.workspace(tmp_path_factory.mktemp("shop")).applied()
        yield world


def document(kind: str, identity: str, namespace: str, spec: dict[str, Any]) -> Document:
    return {"kind": kind, "id": identity, "namespace": namespace, "owner": namespace, "spec": spec}


def workspace(number: int, engine: deploy.Engine) -> Document:
    identity, team = "ws-" + "".join(secrets.choice(LETTERS) for _ in range(16)), f"team-{number % TEAMS}"
    role = f"arn:aws:iam::{ACCOUNT}:role/plangate/{{phase}}/{identity}-{{phase}}"
    bucket = f"plangate-{identity}"
    return document("workspace", identity, team, {
        "name": f"app-{number}", "engine": {"name": engine.name, "version": engine.version}, "policy": team,
        "state": {"bucket": bucket, "key": "state/terraform.tfstate", "region": REGION},
        "plan_role": role.format(phase="plan"), "apply_role": role.format(phase="apply"),
        "sealed_bucket": bucket, "sealed_key": f"arn:aws:kms:{REGION}:{ACCOUNT}:key/{team}"})


@pytest.fixture(scope="module")
def folder(world: Any) -> list[Document]:
    """The documents of a folder: for each team a policy, a person with a grant for the namespace, and workspaces."""
    documents = []
    for team in (f"team-{number}" for number in range(TEAMS)):
        lead = f"lead-of-{team}"
        documents += [
            document("policy", team, "platform", {"schema": "plangate.policy.v1"}),
            document("principal", lead, "platform", {"person": lead, "iam": [{"account": ACCOUNT, "role": lead}]}),
            document("grant", lead, "platform", {"person": lead, "namespaces": [team], "actions": ["read", "propose", "approve"]})]
    return documents + [workspace(number, world.gate.engine) for number in range(WORKSPACES)]


def write_files(path: Path, documents: list[Document]) -> None:
    """Writes a folder with a file for each namespace."""
    for file in path.iterdir():
        file.unlink()
    for namespace in {each["namespace"] for each in documents}:
        # Each JSON text is a YAML document too.
        texts = [json.dumps(each) for each in documents if each["namespace"] == namespace]
        (path / f"{namespace}.yaml").write_text("\n---\n".join(texts))


def config(world: Any, command: str, path: Path, *arguments: str, expect: int = 0) -> dict[tuple[str, str], Any]:
    """Plans or applies a folder with one command. Returns its results by kind and id."""
    began = time.monotonic()
    answer = world.person("olga").cli("config", command, path, "--source", SOURCE, *arguments, expect=expect).json
    print(f"{command}: {len(answer['results'])} documents in {time.monotonic() - began:.1f} s")
    assert answer["complete"] == (command == "apply" or not answer["results"]) and answer["problems"] == []
    return {(result["kind"], result["id"]): result for result in answer["results"]}


def apply(world: Any, path: Path) -> dict[tuple[str, str], str]:
    """Applies a folder. Returns the actions by kind and id."""
    results = config(world, "apply", path, "--yes")
    assert all(result["progress"] == {"state": "written"} for result in results.values())
    return {name: result["action"] for name, result in results.items()}


def revision(world: Any) -> int:
    """How often the configuration was written."""
    return int(world.item("DOC#revision", "REVISION")[1]["version"])


def interrupt_apply(world: Any, path: Path) -> None:
    """Starts to apply a folder. Kills the command and the function after the first documents were written."""
    faults = Faults(world.stack)
    faults.prepare(world.stack)
    kill_function(world, "plangate-api")  # the next process looks for faults
    held = faults.arm("plangate-api dynamodb.TransactWriteItems*", "hold-after")
    command = [deploy.binary("plangate", "dev"), "config", "apply", path, "--source", SOURCE, "--yes"]
    with subprocess.Popen(command, env=world.person("olga").environment, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as process:
        faults.struck(held)
        process.kill()
    kill_function(world, "plangate-api")
    faults.disarm(held)


def workspaces(person: Any) -> set[str]:
    """The names of all workspaces that a person can read."""
    names, cursor = [], ""
    while cursor is not None:
        page = person.ask("GET", f"/v1/workspaces{cursor and '?cursor='}{cursor}")
        names += [each["spec"]["name"] for each in page["documents"]]
        cursor = page.get("cursor")
    return set(names)


def test_a_folder_is_applied_changed_and_partly_deleted(world: Any, folder: list[Document], tmp_path: Path) -> None:
    write_files(tmp_path, folder)
    before, created = revision(world), {(each["kind"], each["id"]): "create" for each in folder}
    planned = config(world, "plan", tmp_path)
    assert {name: result["action"] for name, result in planned.items()} == created and revision(world) == before
    assert apply(world, tmp_path) == created
    ours = {f"app-{number}" for number in range(WORKSPACES)}
    assert ours < workspaces(world.admin)
    lead = world.stranger("lead-of-team-3")
    assert workspaces(lead) == {f"app-{number}" for number in range(3, WORKSPACES, TEAMS)}

    for each in folder:
        if each["kind"] == "workspace":
            each["spec"]["plan_expiry_seconds"] = 600
    write_files(tmp_path, folder)
    interrupt_apply(world, tmp_path)
    remaining = apply(world, tmp_path)
    assert set(remaining.values()) == {"update"} and 0 < len(remaining) < WORKSPACES
    shown = world.admin.ask("GET", f"/v1/workspaces?id={'%2C'.join(each['id'] for each in folder[-100:])}")["documents"]
    assert {each["spec"]["plan_expiry_seconds"] for each in shown} == {600} and len(shown) == 100

    # With a second person, only the document waits that loosens control.
    world.gate.update(ConfigurationReview="ENABLED")
    for each in folder:
        if each["kind"] == "workspace":
            each["spec"]["plan_expiry_seconds"] = 900
    grant = next(each for each in folder if each["kind"] == "grant")
    grant["spec"]["actions"].append("administer")
    write_files(tmp_path, folder)
    results = config(world, "apply", tmp_path, "--yes", expect=8)
    waiting = results.pop(("grant", grant["id"]))["progress"]
    assert waiting["state"] == "waiting" and len(results) == WORKSPACES
    assert all(result["progress"] == {"state": "written"} for result in results.values())
    world.person("otto").cli("config", "accept", waiting["change"], "--yes")
    assert apply(world, tmp_path) == {}

    # Half of the teams leave, with all that is theirs.
    left = [each for each in folder if not any(each["id"].endswith(f"team-{team}") or each["namespace"] == f"team-{team}" for team in range(10, TEAMS))]
    write_files(tmp_path, left)
    deleted = apply(world, tmp_path)
    assert set(deleted.values()) == {"delete"} and len(deleted) == len(folder) - len(left) == (WORKSPACES + 3 * TEAMS) / 2
    assert workspaces(world.admin) & ours == {each["spec"]["name"] for each in left if each["kind"] == "workspace"}
    assert world.admin.refused("GET", "/v1/policies/team-10") == (404, "not-found")
    assert world.admin.ask("GET", "/v1/policies/default")["document"]["id"] == "default", "it has another source"
    assert apply(world, tmp_path) == {}

    gone = next(each for each in folder if each["kind"] == "workspace" and each not in left)
    events = [event["what"]["type"] for event in world.chain(f"ws/{gone['id']}")]
    assert events == [*["document-changed"] * 3, "document-deleted"]
    world.chain("gate")
