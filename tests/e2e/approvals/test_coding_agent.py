"""Plays docs/guides/coding-agents.md under the role of infra/agent.yaml, and tries what the agent must not do."""

import json
import pathlib
from collections.abc import Callable
from typing import Any

from guides import sections
from local.stack import ACCOUNT, MAY_ASSUME_ROLES, ROOT, refused
from people import Person
from runs import ACTIONS
from test_unlock import OUTSIDE, lock_of, put_lock

GUIDE = sections("coding-agents.md")
NAME = "coding-agent"
FORBIDDEN = (403, {"message": "Forbidden"})  # the answer of API Gateway, before plangate sees the request


class Agent(Person):
    """The bot of the guide, under the role of the template."""

    def __init__(self, world: Any, shop: Any, folder: pathlib.Path) -> None:
        self.world, self.name = world, NAME
        deployment, principal, grant, storing, assuming = GUIDE["Set up"]

        def filled(text: str) -> str:
            return text.replace("111122223333", ACCOUNT).replace("API-ID", world.outputs["ApiId"]).replace("ws-0123456789abcdef", shop.id)

        def after(option: str, command: list[str]) -> str:
            return filled(command[command.index(option) + 1])

        command, = deployment.commands()
        parameters = dict(filled(each).split("=") for each in command[command.index("--parameter-overrides") + 1:])
        developer = world.stranger("developer")
        world.stack.client("iam").put_role_policy(RoleName=developer.name, PolicyName="assume", PolicyDocument=json.dumps(MAY_ASSUME_ROLES))
        world.stack.deploy(after("--template-file", command).replace("$PLANGATE_FILES", str(ROOT)), after("--stack-name", command), parameters)

        (folder / "principal.json").write_text(filled(principal.text))
        (folder / "grant.json").write_text(filled(grant.text))
        for _, *words, file in storing.commands():
            world.admin.cli(*words, folder / file)

        command, = assuming.commands()
        self.arn = after("--role-arn", command)
        given = developer.session.client("sts").assume_role(RoleArn=self.arn, RoleSessionName=after("--role-session-name", command))["Credentials"]
        self.session = world.stack.session(given["AccessKeyId"], given["SecretAccessKey"], given["SessionToken"])


def follows_its_instructions(agent: Agent, shop: Any) -> Any:
    """Returns the run that waits for approval."""
    instructions, = GUIDE["Instructions for the agent"]
    plan, show, log, propose = instructions.commands()
    names = {".": shop.folder, "shop": shop.name}

    def run(command: list[str], expect: int = 0) -> Any:
        # `cli` adds `--json` itself.
        assert command[0] == "plangate" and command[-1] == "--json"
        return agent.cli(*(names.get(word, word) for word in command[1:-1]), expect=expect)

    shop.configure('resource "terraform_data" "typo" { inputt = 1 }\n', "typo.tf")
    names["RUN"] = run(plan, expect=4).json["run"]["id"]
    assert "inputt" in run(log).out
    (shop.folder / "typo.tf").unlink()

    shop.edit('"Summer sale"', '"Autumn sale"')
    names["RUN"] = run(plan).json["run"]["id"]
    # The fixture searches all answers for the workspace's secret.
    change = json.dumps(run(show).json["projection"]["projection"])
    assert "Autumn sale" in change and "sensitive" in change
    return shop.run(run(propose, expect=8).json["run"]["id"])


def decides_nothing(agent: Agent, shop: Any, run: Any) -> None:
    for path, body in requests_of_people(shop, run):
        assert agent.call("POST", path, body) == FORBIDDEN, path
    for kind in ("principals", "grants", "policies", "workspaces"):
        assert agent.call("PUT", f"/v1/{kind}/{shop.id}", {}) == FORBIDDEN, kind
        assert agent.call("DELETE", f"/v1/{kind}/{shop.id}") == FORBIDDEN, kind
    assert run.status == "awaiting_approval"


def requests_of_people(shop: Any, run: Any) -> list[tuple[str, dict[str, str]]]:
    return [
        (f"/v1/runs/{run.id}/decision", {"decision": "approve", "projection": run.digest}),
        (f"/v1/runs/{run.id}/decision", {"decision": "reject", "projection": run.digest, "reason": "no"}),
        (f"/v1/runs/{run.id}/interrupt", {"reason": "no"}),
        (f"/v1/runs/{run.id}/dismiss-stop", {"reason": "no"}),
        (f"/v1/workspaces/{shop.id}/freeze", {"reason": "no", "request_id": "freeze-of-an-agent"}),
    ]


def is_refused_behind_iam_too(world: Any, shop: Any, run: Any) -> None:
    """The same bot under a role that may call every route."""
    wide = world.stranger("agent-with-every-route")
    world.document("principal", wide.name, {"person": NAME, "bot": True, "iam": [{"account": ACCOUNT, "role": wide.name}]})
    wide.cli("show", run.id)
    for path, body in requests_of_people(shop, run):
        assert wide.refused("POST", path, body) == (403, "not-permitted"), path
    document = {"etag": shop.etag, "request_id": "edit-of-an-agent", "namespace": "tests", "owner": NAME, "spec": {**shop.spec, "automatic_approval": True}}
    assert wide.refused("PUT", f"/v1/workspaces/{shop.id}", document) == (403, "not-permitted")


def reaches_no_store_and_no_role(agent: Agent, shop: Any) -> None:
    s3, exchange = agent.session.client("s3"), agent.world.outputs["ExchangeBucket"]
    document, *_ = agent.world.keys(f"documents/{shop.id}/")
    assert refused(s3.get_object, Bucket=shop.bucket, Key=shop.state_key)
    assert refused(s3.delete_object, Bucket=shop.bucket, Key=f"{shop.state_key}.tflock")
    assert refused(s3.get_object, Bucket=exchange, Key=document)
    assert refused(agent.session.client("ssm").get_parameter, Name=shop.parameter, WithDecryption=True)
    for role in (shop.outputs["PlanRoleArn"], shop.outputs["ApplyRoleArn"], agent.world.admin.arn):
        assert refused(agent.session.client("sts").assume_role, RoleArn=role, RoleSessionName="agent"), role


def proposes_only_ordinary_runs(agent: Agent, shop: Any, other: Any) -> None:
    def propose(workspace: Any, *options: str, expect: int = 0) -> Any:
        return agent.cli("propose", workspace.folder, "--workspace", workspace.id, "--on-behalf-of", "alice", *options, expect=expect)

    for options in (["--destroy"], ["--target", "terraform_data.banner"], ["--exclude", "terraform_data.banner"], ["--urgent", "now"]):
        assert propose(shop, *options, expect=3).reason == "not-permitted", options
    assert propose(other, expect=3).reason == "not-permitted"
    assert agent.cli("output", shop.id, expect=3).reason == "not-permitted"

    shop.configure('variable "database_password" { sensitive = true }\n')
    shop.run(propose(shop).json["run"]["id"]).ended_well("failed", "destroy-not-permitted")


def test_an_agent_proposes_and_reads_and_can_do_nothing_else(world: Any, workspace: Callable[..., Any], tmp_path: pathlib.Path) -> None:
    shop = workspace(grants={"alice": ACTIONS, "bob": ACTIONS}, spec={"reviewer": {"binding": "rules"}})
    agent = Agent(world, shop, tmp_path)

    own = follows_its_instructions(agent, shop)
    decides_nothing(agent, shop, own)
    assert own.approve(by="alice", expect=3).reason == "distinct-approver-required"
    own.approve()
    own.ended_well("applied")
    reaches_no_store_and_no_role(agent, shop)

    shop.edit('"Autumn sale"', '"Winter sale"')
    others = shop.waiting()
    decides_nothing(agent, shop, others)
    is_refused_behind_iam_too(world, shop, others)
    assert agent.cli("cancel", others.id, expect=3).reason == "not-permitted"
    others.approve()
    others.ended_well("applied")

    # The warning of the guide is true.
    shop.change(automatic_approval=True)
    shop.edit('"Winter sale"', '"Spring sale"')
    answer = agent.cli("propose", shop.folder, "--workspace", shop.id, "--on-behalf-of", "alice")
    assert shop.run(answer.json["run"]["id"]).ended_well("applied").record["decision"]["by"] == {"kind": "automatic"}

    proposes_only_ordinary_runs(agent, shop, workspace())

    put_lock(shop, OUTSIDE)
    answer = agent.cli("state", "unlock", shop.id, OUTSIDE["ID"], "--on-behalf-of", "alice")
    unlocking = shop.run(answer.json["run"]["id"]).wait("awaiting_approval")
    agent.cli("cancel", unlocking.id)
    assert unlocking.end() == "canceled" and lock_of(shop) == OUTSIDE
