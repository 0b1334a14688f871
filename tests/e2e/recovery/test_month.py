"""A month of a platform team, with a second person for the configuration: people come and leave, and fixes, rollbacks and drift take one command each."""

import dataclasses
import json
import pathlib
import re
import shlex
import subprocess
from collections.abc import Iterator
from typing import Any

import pytest

from gate import Person, gate_of_its_own
from identity_store import STORE, identity_store
from local import deploy
from local.slack import CHANNEL, TEAM, Slack
from local.stack import ACCOUNT
from runs import ACTIONS
from signers import Signers
from test_adoption import CONFIGURATION, adopts, may_adopt
from test_around import by_hand, looks
from test_break_glass import Engineer
from test_slack import APPROVE

ROLE = "AWSReservedSSO_Engineers_0123456789abcdef"
NETWORK = 'resource "terraform_data" "vpc" {\n  input = "one"\n}\noutput "vpc" {\n  value = terraform_data.vpc.output\n}\n'
BROKEN = 'resource "terraform_data" "migration" {\n  provisioner "local-exec" {\n    command = "exit 1"\n  }\n}\n'
QUEUE = 'resource "terraform_data" "queue" {}\n'
REMOVED = "removed {\n  from = terraform_data.queue\n  lifecycle {\n    destroy = false\n  }\n}\n"


class Team:
    """The gate, its configuration folder, and IAM Identity Center."""

    def __init__(self, world: Any, folder: pathlib.Path, groups: dict[str, list[str]], store: str) -> None:
        self.world, self.folder, self.groups, self.store = world, folder, groups, store
        self.ines, self.ben = world.person("ines"), world.person("ben")

    def engineer(self, name: str) -> Any:
        return Person(self.world, ROLE, f"{name}@example.com")

    def imports(self) -> Any:
        """Imports the groups, and applies the folder; gives the answer of the latter."""
        variables = {"AWS_ENDPOINT_URL_IDENTITYSTORE": self.store, "SLACK_BOT_TOKEN": self.world.slack.token, "SLACK_API_URL": self.world.slack.api}
        arguments = ["--store", STORE, "--role", f"arn:aws:iam::{ACCOUNT}:role/{ROLE}", *(f"--group={name}" for name in self.groups)]
        command = [deploy.binary("plangate", "dev"), "people", "import", self.folder, *arguments]
        done = subprocess.run(command, env=self.ines.environment | variables, capture_output=True, text=True, timeout=120)
        assert done.returncode == 0 and "warning" not in done.stderr, done.stderr
        return self.ines.cli("config", "apply", self.folder, "--source", "gate", "--yes", expect=None)

    def writes(self, kind: str, identity: str, spec: dict[str, Any]) -> Any:
        """Writes a document by hand. The other administrator accepts it if it waits."""
        document = json.dumps({"id": identity, "namespace": "tests", "owner": "platform", "spec": spec})
        answer = self.ines.cli(kind, "put", "-", stdin=document, expect=None)
        assert answer.code in (0, 8), answer
        if answer.code:
            self.accepts()
        return answer.json

    def accepts(self) -> None:
        """The second administrator does what `status` suggests."""
        (waiting,) = [one for one in self.ben.cli("status").json["waiting"] if one["state"] == "change-waiting"]
        assert re.match(r"(grant|group|policy|principal|workspace) \S+", waiting["text"]), waiting
        self.ben.cli(*waiting["next"][0].split()[1:], "--yes")

    def problems(self) -> dict[str, Any]:
        return {one["state"]: one for one in self.engineer("dev1").cli("status").json["problems"]}


@pytest.fixture(scope="module")
def world() -> Iterator[Any]:
    with Slack() as slack, gate_of_its_own("month", chat=slack) as world:
        yield world
        world.scan_for_secrets()


def proposed(shop: Any, answer: Any) -> Any:
    return shop.run(answer.json["run"]["id"]).wait("awaiting_approval")


def approved(run: Any, by: Any, status: str = "applied") -> Any:
    by.cli("approve", run.id, "--projection", run.digest)
    assert run.end() == status, run.story()
    return run


@pytest.mark.deep
def test_the_month(world: Any, workspace: Any, tmp_path: pathlib.Path) -> None:
    groups = {"Engineers": [f"dev{number}@example.com" for number in range(30)], "On Call": ["dev0@example.com"]}
    with identity_store(groups) as store:
        team = Team(world, tmp_path / "gate", groups, store)
        for name in ("ines", "ben"):
            world.grant(name, ["*"], ["read", "administer"])
        reads = {"alice": ("read", "read-logs")}
        network = workspace(spec={"secrets": []}, grants=reads)
        network.configure(NETWORK)
        shop = workspace(grants=reads, spec={"slack": {"channel": CHANNEL}, "drift_hours": 24})
        keeper = Engineer(world, "nora")
        legacy = workspace(spec={"secrets": []}, grants=reads, template={"AdoptPrincipalArns": team.ines.arn, "BreakGlassPrincipalArns": keeper.arn})
        thirty_engineers_come(team)
        world.gate.update(ConfigurationReview="ENABLED", RunnerEngines=f"{world.gate.engine.name} {world.gate.engine.version}")
        a_plan_is_approved_after_a_reminder(team, shop)
        a_state_is_adopted(team, legacy)
        the_engine_goes_up_and_back(team, legacy)
        a_resource_moves_past_a_stuck_lock(team, legacy, network)
        a_workspace_leaves(team, legacy, keeper)
        a_failed_apply_is_rolled_back(team, shop)
        drift_is_undone_and_then_accepted(team, shop)
        a_fix_is_urgent(team, shop)
        people_leave(team, network, tmp_path)


def thirty_engineers_come(team: Team) -> None:
    team.folder.mkdir()
    for group, actions in (("engineers", [*ACTIONS, "read-outputs"]), ("on-call", ["urgent"])):
        grant = {"kind": "grant", "id": group, "namespace": "tests", "owner": "platform", "spec": {"group": group, "namespaces": ["tests"], "actions": actions}}
        (team.folder / f"{group}.json").write_text(json.dumps(grant))
    applied = team.imports()
    assert (applied.code, len(applied.json["results"])) == (0, 30 + 2 + 2), applied
    me = team.engineer("dev29").cli("whoami").json
    assert (me["person"], me["groups"], len(me["grants"])) == ("dev29", ["engineers"], 1)
    assert "person" not in team.engineer("visitor").cli("whoami").json

    (warning,) = team.writes("grant", "mia", {"person": "mia", "workspaces": ["*"], "actions": ["read", "approve"]})["warnings"]
    assert warning.startswith("no principal exists for `mia`")
    shared = {"person": "mia", "iam": [{"account": ACCOUNT, "role": ROLE}]}
    assert "acts as `mia`, also in the audit log" in team.writes("principal", "mia", shared)["warnings"][0]
    team.writes("principal", "mia", {"person": "mia", "slack": [{"team": TEAM, "user": team.world.slack.user("mia")}]})


def a_plan_is_approved_after_a_reminder(team: Team, shop: Any) -> None:
    author, reviewer, slack = team.engineer("dev1"), team.engineer("dev2"), team.world.slack
    run = proposed(shop, author.cli("propose", shop.folder, "-w", shop.name))
    assert [[one["run"] for one in person.cli("status").json["waiting"]] for person in (author, reviewer)] == [[], [run.id]]
    message = slack.about(run.id)
    run.edit(lambda record: record["plan"].update(received_at="2026-01-01T00:00:00Z"))  # most of the plan's life is over

    def reminders() -> list[Any]:
        return [each for each in slack.messages if each.headline == "A plan expires soon"]

    team.world.sweep()
    slack.wait(reminders, "a reminder")
    team.world.sweep()
    slack.press(team.world.gate.api, message, APPROVE, slack.user("mia"))
    assert (run.end(), run.record["decision"]["by"]["person"]) == ("applied", "mia")
    slack.wait(lambda: "Applied in" in message.text and "mia" in message.text, "the end in Slack")
    assert [f"plangate approve {run.id}" in each.text for each in reminders()] == [True]


def by_engine(workspace: Any, *arguments: str) -> None:
    """Runs the engine without plangate, in a folder with the workspace's configuration and a local state."""
    folder = elsewhere(workspace)
    (folder / "main.tf").write_text((workspace.folder / "main.tf").read_text())
    for command in (["init"], arguments):
        done = subprocess.run([workspace.world.gate.engine.path, *command], cwd=folder, capture_output=True, text=True, env={"HOME": str(folder)})
        assert done.returncode == 0, done.stdout + done.stderr


def elsewhere(workspace: Any) -> pathlib.Path:
    folder = workspace.folder.with_name(workspace.id)
    folder.mkdir(exist_ok=True)
    return folder


def planned(team: Team, workspace: Any) -> Any:
    run = workspace.run(team.engineer("dev1").cli("propose", workspace.folder, "-w", workspace.name, "--plan-only").json["run"]["id"])
    run.end()
    return run


def resources(workspace: Any) -> dict[str, str]:
    return {one["name"]: one["instances"][0]["attributes"]["id"] for one in json.loads(workspace.state()[0])["resources"]}


def a_state_is_adopted(team: Team, legacy: Any) -> None:
    legacy.configure(CONFIGURATION + QUEUE)
    by_engine(legacy, "apply", "-auto-approve")
    with may_adopt(team.world, "ines"):
        assert adopts(team.world, legacy, elsewhere(legacy) / "terraform.tfstate", by=team.ines).json["resources"] == 2


def the_engine_goes_up_and_back(team: Team, legacy: Any) -> None:
    engine, version = team.world.gate.engine, "1.99.0"
    # A machine may have only one engine, so the next release is the same one under another number.
    renumbered = f'[ "$1" = version ] && {{ {shlex.quote(engine.path)} "$@" | sed s/{engine.version}/{version}/; exit; }}\n'
    newer = dataclasses.replace(deploy.quick_engine(team.world.stack, renumbered, "newer-engine"), version=version)
    (warning,) = team.writes("workspace", legacy.id, legacy.spec | {"engine": {"name": engine.name, "version": version}})["warnings"]
    assert f"does not include {engine.name} {version}, so runs will fail" in warning
    with team.world.runner([engine, newer]):
        look = planned(team, legacy)
    assert (look.status, look.record["plan"]["engine"]["version"]) == ("no_changes", version), look.story()
    assert not team.writes("workspace", legacy.id, legacy.spec).get("warnings")


def a_resource_moves_past_a_stuck_lock(team: Team, legacy: Any, network: Any) -> None:
    author, reviewer, s3 = team.engineer("dev1"), team.engineer("dev2"), team.world.stack.client("s3")
    queue = resources(legacy)["queue"]
    legacy.configure(CONFIGURATION + REMOVED)
    network.configure(f'{QUEUE}import {{\n  to = terraform_data.queue\n  id = "{queue}"\n}}\n', "queue.tf")
    lock = {"ID": "5e1f0c2a", "Operation": "OperationTypeApply", "Who": "nora@laptop", "Created": "2026-01-01T00:00:00Z"}
    s3.put_object(Bucket=legacy.bucket, Key=f"{legacy.state_key}.tflock", Body=json.dumps(lock).encode())
    out = proposed(legacy, author.cli("propose", legacy.folder, "-w", legacy.name))
    into = author.cli("propose", network.folder, "-w", network.name, "--after", out.id)

    assert out.record["plan"]["state_lock"]["orphan"]["id"] == lock["ID"]
    assert f"plangate state unlock {legacy.id} {lock['ID']}" in "\n".join(out.log("plan", by="alice"))
    s3.delete_object(Bucket=legacy.bucket, Key=f"{legacy.state_key}.tflock")  # its holder ends
    assert network.run(into.json["run"]["id"]).status == "proposed", "two states would have the resource"
    approved(out, reviewer)
    approved(proposed(network, into), reviewer)
    assert (list(resources(legacy)), resources(network)["queue"]) == (["existing"], queue)


def a_workspace_leaves(team: Team, legacy: Any, keeper: Engineer) -> None:
    team.ines.cli("freeze", legacy.name, "--reason", "moving")
    assert f"plangate unfreeze {legacy.name} --reason TEXT" in team.ines.cli("status").out
    place = team.ines.cli("workspace", "get", legacy.name).json["document"]["spec"]["state"]
    role = f"arn:aws:iam::{ACCOUNT}:role/plangate/break-glass/{legacy.id}-break-glass"
    keys = keeper.session.client("sts").assume_role(
        RoleArn=role, RoleSessionName=keeper.name, SerialNumber=keeper.device.serial, TokenCode=keeper.code())["Credentials"]
    s3 = team.world.stack.session(keys["AccessKeyId"], keys["SecretAccessKey"], keys["SessionToken"]).client("s3")
    (elsewhere(legacy) / "terraform.tfstate").write_bytes(s3.get_object(Bucket=place["bucket"], Key=place["key"])["Body"].read())
    by_engine(legacy, "plan", "-detailed-exitcode")
    team.ines.cli("workspace", "delete", legacy.name, "--yes")
    assert team.ines.cli("status").json["workspaces"] == 2


def a_failed_apply_is_rolled_back(team: Team, shop: Any) -> None:
    author, reviewer = team.engineer("dev1"), team.engineer("dev2")
    shop.renew_secret()
    shop.configure(BROKEN, "migration.tf")
    failed = approved(proposed(shop, author.cli("propose", shop.folder, "-w", shop.name)), reviewer, "failed")
    (shop.folder / "migration.tf").unlink()
    assert "plangate rollback" in author.cli("show", failed.id).json["run"]["next_step"]
    assert f"plangate rollback {shop.name}" in team.problems()["apply-failed"]["next"]
    back = proposed(shop, author.cli("rollback", shop.name))
    assert "This is a rollback" in team.world.slack.about(back.id).text
    approved(back, reviewer)
    state = shop.state()[0].decode()
    assert "migration" not in state and shop.secret.split()[-1] in state
    problems = team.problems()
    assert list(problems) == ["stop"] and problems["stop"]["next"] == [f"plangate show {back.id}"], "its proposer cannot dismiss it"
    reviewer.cli("dismiss", back.id, "--reason", "the migration is gone from the folder")
    assert team.problems() == {}


def drift_is_undone_and_then_accepted(team: Team, shop: Any) -> None:
    author, reviewer = team.engineer("dev1"), team.engineer("dev2")

    def drifts() -> Any:
        by_hand(shop, lambda state: state.update(json.loads(json.dumps(state).replace("Summer sale", "Closed"))))
        check = looks(shop)
        first = check.record["drift"].get("first", check.id)  # the same drift keeps the run that has found it first
        assert team.problems()["drifted"]["next"] == [
            f"plangate show {first}", f"plangate drift undo {shop.name}", f"plangate drift accept {shop.name} FOLDER"]
        return check

    check, slack = drifts(), team.world.slack
    slack.wait(lambda: any(check.id in each.text and f"plangate drift accept {shop.id}" in each.text for each in slack.messages), "the commands in Slack")
    approved(proposed(shop, author.cli("drift", "undo", shop.name)), reviewer)
    assert b"Summer sale" in shop.state()[0] and team.problems() == {}

    drifts()
    refused = author.cli("drift", "accept", shop.name, shop.folder, "--interval=0.2", expect=3)
    assert refused.json["run"]["status"] == "planned" and "`--var` or `--var-file`" in refused.err
    shop.edit("Summer sale", "Closed")
    approved(proposed(shop, author.cli("drift", "accept", shop.name, shop.folder, "--interval=0.2")), reviewer)
    assert team.problems() == {} and looks(shop).status == "no_changes"


def a_fix_is_urgent(team: Team, shop: Any) -> None:
    on_call, other = team.engineer("dev0"), team.engineer("dev3")
    shop.edit("replicas = 2", "replicas = 9")
    urgently = ("propose", shop.folder, "-w", shop.name, "--urgent", "The shop is overloaded")
    assert other.cli(*urgently, expect=3).reason == "not-permitted"
    fix = proposed(shop, on_call.cli(*urgently))
    assert "Urgent: The shop is overloaded" in team.world.slack.about(fix.id).text
    other.cli("reject", fix.id, "--reason", "The load has passed")
    assert fix.end() == "rejected"


def people_leave(team: Team, network: Any, folder: pathlib.Path) -> None:
    author, leaver, colleague = team.engineer("dev1"), team.engineer("dev4"), team.engineer("dev5")
    signers = Signers(network, folder, ["dev4", "dev5", "dev6"], "--require", "2")

    def signs(person: Any, name: str, run: Any, expect: int) -> None:
        person.cli("approve", run.id, "--yes", "--key", signers.key(name), expect=expect)

    network.edit('"one"', '"two"')
    run = proposed(network, author.cli("propose", network.folder, "-w", network.name))
    signs(leaver, "dev4", run, 8)
    refused = team.ines.cli("people", "remove", "dev4", "--yes", expect=3)
    assert "group engineers" in refused.json["left"] and refused.json["removed"] == []
    assert "which has grant engineers" in refused.err and f"the open approvals of {run.id}" in refused.err

    team.groups["Engineers"].remove("dev4@example.com")
    team.groups["Engineers"].append("new@example.com")
    applied = team.imports()
    assert applied.code == 8 and f"the approval of {run.id} by `dev4` no longer counts" in applied.json["warnings"], applied
    assert any(f"of `dev4` is still in the list of approvers of `{network.name}`" in warning for warning in applied.json["warnings"]), applied
    assert [person.cli("whoami").json.get("person") for person in (leaver, team.engineer("new"))] == [None, None]
    team.accepts()
    signs(colleague, "dev5", run, 8)
    assert [one["decision"]["by"]["person"] for one in run.record["agreements"]] == ["dev5"]
    assert team.engineer("new").cli("status").json["waiting"] == [], "the newcomer has no key"
    assert team.ines.cli("people", "remove", "mia", "--yes").json["removed"] == ["grant mia", "principal mia"]
