"""Somebody has roles of the control plane. Without signed approvals, this person gets changes applied, and with them none: see the first table in
docs/operate/threat-model.md."""

import base64
import copy
import dataclasses
import json
import pathlib
import secrets
from collections.abc import Callable
from typing import Any

import pytest

from attackers import decided, role_of, stolen
from gate import Run, wait_until
from local.stack import ACCOUNT
from mischief import exit_code, nothing_applied, order_key, receipt_key, said, untouched
from patience import moment
from signers import Signers

# The same act succeeds in a workspace without signed approvals, so nothing but signatures is missing in the other one.
WITHOUT = pytest.param(False, id="without signed approvals")
EVERYWHERE = pytest.mark.parametrize("signed", [WITHOUT, pytest.param(True, id="with signed approvals")])
THREE = dict.fromkeys(["alice", "bob", "carol"], ("read", "propose", "approve"))  # a run that too few may approve would not wait
STRICT = {"schema": "plangate.policy.v1", "protect": [{"types": ["*"], "on": ["any"]}], "approvals": [{"people": 2}]}


@pytest.fixture
def strict(world: Any) -> str:
    """The id of a policy under which every change has a finding and needs two people."""
    policy = f"strict-{secrets.token_hex(4)}"
    world.document("policy", policy, STRICT)
    return policy


class Role:
    """The stolen role of a function, and what it writes."""

    def __init__(self, world: Any, function: str) -> None:
        session = stolen(world, role_of(world, function))
        self.table, self.dynamodb, self.states = world.outputs["Table"], session.client("dynamodb"), session.client("stepfunctions")

    def write(self, *puts: dict[str, Any]) -> None:
        """Writes items in one transaction."""
        self.dynamodb.transact_write_items(TransactItems=list(puts))

    def item(self, pk: str, sk: str, body: Any) -> dict[str, Any]:
        """The write of a new item."""
        item = {"pk": {"S": pk}, "sk": {"S": sk}, "body": {"S": json.dumps(body)}, "version": {"N": "1"}}
        return {"Put": {"TableName": self.table, "Item": item}}

    def record(self, run: Run, change: Callable[[dict[str, Any]], None]) -> dict[str, Any]:
        """The write that changes the record of a run."""
        key = {"pk": {"S": f"RUN#{run.id}"}, "sk": {"S": "RUN"}}
        item = self.dynamodb.get_item(TableName=self.table, Key=key, ConsistentRead=True)["Item"]
        record = json.loads(item["body"]["S"])
        change(record)
        version = str(int(item["version"]["N"]) + 1)
        changed = {"body": {"S": json.dumps(record)}, "status": {"S": record["status"]}, "version": {"N": version}}
        return {"Put": {"TableName": self.table, "Item": {**item, **changed}}}

    def wake(self, token: str) -> None:
        """Resumes the execution that waits with this token."""
        self.states.send_task_success(taskToken=token, output="{}")


def ended(run: Run, signed: bool) -> None:
    """Asserts that the run was applied, or that it failed because people have not signed it."""
    if signed:
        run.ended_well("failed", "approval-not-signed")
        nothing_applied(run)
    else:
        run.ended_well("applied")
    assert (run.workspace.state() is None) == signed


@EVERYWHERE
@pytest.mark.parametrize(("function", "forget"), [("slack", ()), ("api", ("approvers",))], ids=["slack", "api"])
def test_api_and_slack_approve_in_the_name_of_any_person(
        world: Any, workspace: Any, tmp_path: pathlib.Path, function: str, forget: tuple[str, ...], signed: bool) -> None:
    """`authorize` believes the record. If this has no list of approvers, only the runner refuses."""
    shop, role = workspace(), Role(world, function)
    if signed:
        Signers(shop, tmp_path, ["alice", "bob"])
    run = shop.waiting()
    together, token = decided(run, "bob", forget)
    role.write(*together)
    role.wake(token)
    ended(run, signed)
    assert bool(world.keys(order_key(run))) == (not signed or bool(forget))


@EVERYWHERE
def test_configure_defines_persons_who_propose_and_approve(world: Any, workspace: Any, tmp_path: pathlib.Path, signed: bool) -> None:
    shop, role = workspace(), Role(world, "configure")
    if signed:
        Signers(shop, tmp_path, ["alice", "bob"])
    proposer, approver = (world.stranger(f"{name}-{secrets.token_hex(4)}") for name in ("eve", "ivan"))
    for name in (proposer.name, approver.name):
        identity = {"principal": name, "person": name, "bot": False}
        grant = {"person": name, "workspaces": [shop.id], "actions": ["read", "propose", "approve"]}
        role.write(role.item(f"IDENTITY#{ACCOUNT}/{name}", "ROLE", identity), role.item(f"GRANTED#{name}", "all", grant))
    run = shop.run(proposer.cli("propose", shop.folder, "--workspace", shop.id).json["run"]["id"]).wait("awaiting_approval")
    role.write(role.record(run, lambda record: record["plan"].pop("approvers", None)))
    approver.cli("approve", run.id, "--projection", run.digest)
    ended(run, signed)


@EVERYWHERE
def test_a_step_makes_one_approver_enough(world: Any, workspace: Any, strict: str, tmp_path: pathlib.Path, signed: bool) -> None:
    shop, role, key = workspace(policy=strict, grants=THREE), Role(world, "intake"), []
    if signed:
        signers = Signers(shop, tmp_path, ["alice", "bob", "carol"], "--require", "2")
        key = ["--key", signers.key("bob")]
    run = shop.waiting()

    def forget(record: dict[str, Any]) -> None:
        record["guardrails"].update(findings=[], findings_total=0)
        del record["required_approvals"]
        if signed:
            record["plan"]["approvers"]["required"] = 1

    role.write(role.record(run, forget))
    world.person("bob").cli("approve", run.id, "--projection", run.digest, *key)
    ended(run, signed)
    evaluated = next(event["what"] for event in run.events() if event["what"]["type"] == "guardrails-evaluated")
    assert evaluated["outcome"]["findings"] and evaluated["approvals"][0]["people"] == 2
    if signed:
        assert "2 must sign, but 1 did" in run.record["failure"]["detail"]


@EVERYWHERE
def test_review_approves_what_needs_people(world: Any, workspace: Any, strict: str, tmp_path: pathlib.Path, signed: bool) -> None:
    shop, role = workspace(policy=strict, spec={"automatic_approval": True}, grants=THREE), Role(world, "review")
    if signed:
        Signers(shop, tmp_path, list(THREE))
    run = shop.waiting()
    at = run.record["updated_at"]
    decision = {"choice": "approve", "by": {"kind": "automatic"}, "surface": "automatic", "projection": run.digest, "at": at}

    def approve(record: dict[str, Any]) -> None:
        record["guardrails"].update(eligible=True, findings=[], findings_total=0)
        del record["required_approvals"]
        record["plan"].pop("approvers", None)
        review = {"binding": "rules", "decision": "approve", "projection": run.digest, "at": at}
        record.update(status="approved", decision=decision, review=review)

    role.write(role.item(f"AUTO#{run.id}", "DEC", decision), role.record(run, approve))
    world.sweep()  # this role cannot resume the run, but the sweeper does
    ended(run, signed)


@EVERYWHERE
def test_guard_leaves_what_needs_people_to_the_reviewer(
        world: Any, workspace: Any, strict: str, models: Any, faults: Any, tmp_path: pathlib.Path, signed: bool) -> None:
    reviewer = {"binding": "bedrock", "model": "test.approves"}
    shop, role = workspace(policy=strict, spec={"automatic_approval": True, "reviewer": reviewer}), Role(world, "guard")
    if signed:
        Signers(shop, tmp_path, ["alice", "bob"])
    earlier = shop.propose("--plan-only").ended_well("planned").record["guardrails"]
    assert not earlier["eligible"]

    def judge(record: dict[str, Any]) -> None:
        record["plan"].pop("approvers", None)
        record.update(status="reviewing", guardrails={**earlier, "eligible": True, "findings": [], "findings_total": 0})

    # The function finds that its own role has recorded an outcome meanwhile, and takes that for its own.
    held = faults.arm("plangate-guard s3.GetObject documents/*", "hold-before", workspace=shop.id)
    run = shop.propose()
    faults.struck(held)
    role.write(role.record(run, judge))
    faults.disarm(held)
    ended(run, signed)
    assert run.record["decision"]["by"] == {"kind": "automatic"}


# -- the roles of `authorize` and of a state machine ---------------------------------------------------------------


class Thief:
    """Somebody who signs orders and starts tasks with the roles of the control plane, for the plan of a run."""

    def __init__(self, run: Run) -> None:
        self.run, self.world = run, run.world
        authorize = stolen(self.world, role_of(self.world, "authorize"))
        self.objects, self.keys = authorize.client("s3"), authorize.client("kms")
        machine = self.world.stack.client("iam").get_role(RoleName=f"{self.world.gate.name}-machine-applicable")["Role"]["Arn"]
        self.tasks = stolen(self.world, machine).client("ecs")
        plan = run.record["plan"]
        approved = {"projection": run.digest, "withhold": [], **{name: plan[name] for name in ("artifact", "lock_file", "state")}}
        order = json.loads(self.world.object(order_key(run, "plan.json")))
        self.order = {**order, "phase": "apply", "issued_at": moment(), "expires_at": plan["expires_at"], "approved": approved}

    def write(self, run: Run, name: str, document: Any) -> bytes:
        """Writes a part of the order of a run, and gives its bytes."""
        content = json.dumps(document, separators=(",", ":")).encode()
        self.objects.put_object(Bucket=self.world.outputs["ExchangeBucket"], Key=order_key(run, name), Body=content, IfNoneMatch="*")
        return content

    def apply(self, run: Run, order: dict[str, Any], approvals: list[dict[str, str]]) -> str:
        """Orders an apply with these signed approvals, and starts its task. Gives the task."""
        if approvals:
            self.write(run, "apply.approvals.json", approvals)
        content, key = self.write(run, "apply.json", order), self.world.outputs["OrderKeyArn"]
        signature = self.keys.sign(KeyId=key, Message=content, MessageType="RAW", SigningAlgorithm="ECDSA_SHA_256")["Signature"]
        encoded = base64.b64encode(signature).decode()
        self.write(run, "apply.sig.json", {"signatures": [{"key_id": key, "algorithm": "ECDSA_SHA_256", "signature": encoded}]})
        return self.start(run, "apply")

    def start(self, run: Run, phase: str, **more: str) -> str:
        """Starts a task with the apply role, and with more in its environment. Gives the task."""
        told = {"PLANGATE_WORKSPACE": run.workspace.id, "PLANGATE_RUN": run.id, "PLANGATE_PHASE": phase, **more}
        environment = [{"name": name, "value": value} for name, value in told.items()]
        overrides = {"taskRoleArn": run.workspace.outputs["ApplyRoleArn"], "containerOverrides": [{"name": "runner", "environment": environment}]}
        outputs = self.world.outputs
        started = self.tasks.run_task(cluster=outputs["Cluster"], taskDefinition=outputs["TaskDefinition"], launchType="FARGATE", overrides=overrides)
        return str(started["tasks"][0]["taskArn"])


def test_whoever_signs_orders_and_starts_tasks_applies_a_plan_that_nobody_has_approved(world: Any, workspace: Any) -> None:
    shop = workspace()
    run = shop.waiting()
    thief = Thief(run)
    exit_code(world, thief.apply(run, thief.order, []))
    assert shop.state() and run.status == "awaiting_approval", said(world, run.tasks("apply", "STOPPED")[0])
    run.reject()
    run.ended_well("rejected")


@dataclasses.dataclass
class Attempt:
    """An apply that is ordered with signatures that are not enough, and what the runner says."""

    said: str
    signers: tuple[str, ...] = ("alice", "bob")
    statement: dict[str, str] = dataclasses.field(default_factory=dict)  # what the approvals say instead
    order: Callable[[dict[str, Any]], None] = lambda order: None  # what the order says instead
    namespace: str = "plangate-approval"


OTHER = "sha256:" + "0" * 64
YESTERDAY = {"signed_at": moment(-86400), "expires_at": moment(-60)}
ATTEMPTS = {
    "nobody has signed": Attempt("apply.approvals.json", signers=()),
    "one person has signed": Attempt("2 must sign, but 1 did", signers=("bob",)),
    "one person has signed twice": Attempt("2 must sign, but 1 did", signers=("bob", "bob")),
    "a stranger has signed": Attempt("1 did; one signature is not valid", signers=("bob", "mallory")),
    "somebody has signed who has left the list": Attempt("1 did; one signature is not valid", signers=("bob", "carol")),
    "the signatures are for another run": Attempt("for another run", statement={"run": "run-" + "0" * 26}),
    "the signatures are for another workspace": Attempt("for another workspace", statement={"workspace": "ws-" + "0" * 16}),
    "the signatures have expired": Attempt("the approval expired", statement=YESTERDAY),
    "the signatures are for something else than approvals": Attempt("0 did; one signature is not valid", namespace="git"),
    "another configuration is ordered": Attempt("for another configuration", order=lambda order: order["bundle"].update(digest=OTHER)),
    "another plan file is ordered": Attempt("for another plan file", order=lambda order: order["approved"]["artifact"].update(digest=OTHER)),
    "another change is ordered": Attempt("for another projection", order=lambda order: order["approved"].update(projection=OTHER)),
}


def test_whoever_signs_orders_and_starts_tasks_applies_only_what_enough_people_have_signed(world: Any, workspace: Any, tmp_path: pathlib.Path) -> None:
    shop = workspace(grants=THREE)
    signers = Signers(shop, tmp_path, ["alice", "bob", "carol"])
    signers.change("--require", "2", "--remove", "carol", signed_by=("alice", "carol"))
    run = shop.waiting(by="carol")
    thief = Thief(run)

    def attempt(name: str, target: Run) -> str:
        """Orders the plan of the run under the id of `target`, because each id has one order."""
        told = ATTEMPTS.get(name, Attempt(""))
        order = copy.deepcopy({**thief.order, "run": target.id})
        approved = {"bundle": order["bundle"]["digest"], "artifact": order["approved"]["artifact"]["digest"], "projection": run.digest}
        fixed = {"schema": "plangate.approval.v1", "scope": "apply", "decision": "approve", "workspace": shop.id, "run": target.id}
        text = json.dumps({**fixed, **approved, "signed_at": moment(), "expires_at": order["expires_at"], **told.statement}, separators=(",", ":"))
        told.order(order)
        return thief.apply(target, order, [{"statement": text, "signature": signers.sign(person, text, told.namespace)} for person in told.signers])

    targets = {name: Run(shop, f"run-{number:026}") for number, name in enumerate([*ATTEMPTS, "forged"], 1)}
    with untouched(shop):
        tasks = {name: attempt(name, targets[name]) for name in ATTEMPTS}
        for name, task in tasks.items():
            exit_code(world, task)
            failure = json.loads(world.object(receipt_key(targets[name], "apply")))["failure"]
            assert failure["reason"] == "approval-not-signed" and ATTEMPTS[name].said in failure["detail"], (name, failure)

        # A list that one person has signed alone. No role of the control plane could store it: see infra/tests/test_must_not.py.
        forged = signers.change("--require", "1", signed_by=("alice",), missing=1)
        exit_code(world, attempt("forged", targets["forged"]))
        failure = json.loads(world.object(receipt_key(targets["forged"], "apply")))["failure"]
        assert failure["reason"] == "approvers-invalid" and "not signed by enough approvers" in failure["detail"], failure
        world.stack.client("ssm").delete_parameter(Name=forged)

    # Nothing but signatures was missing.
    exit_code(world, attempt("signed", run))
    assert shop.state(), said(world, run.tasks("apply", "STOPPED")[0])


def test_nothing_that_was_not_approved_runs_with_the_rights_of_an_apply(world: Any, workspace: Any) -> None:
    """Providers run during a plan, whose order is not signed. The apply role can read that order if a policy of the workspace is wide."""
    document = {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": "s3:*", "Resource": "*"}]}
    wide = world.stack.client("iam").create_policy(PolicyName="all-of-s3", PolicyDocument=json.dumps(document))["Policy"]["Arn"]
    shop = workspace(template={"apply_policies": [wide]})
    run = shop.waiting()
    thief, order = Thief(run), json.loads(world.object(order_key(run, "plan.json")))
    thief.objects = stolen(world, role_of(world, "prepare")).client("s3")
    session = world.stack.environment(stolen(world, shop.outputs["PlanRoleArn"]))
    credentials = {name: session[name] for name in ("AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY", "AWS_SESSION_TOKEN")}
    roles = {"plan": shop.outputs["ApplyRoleArn"], "apply": shop.outputs["ApplyRoleArn"]}
    attempts: list[tuple[dict[str, Any], dict[str, str], str]] = [
        ({"roles": roles}, {}, "is an apply role"),
        ({}, credentials, "credentials from more than one source"),
    ]
    with untouched(shop):
        for number, (changes, more, why) in enumerate(attempts, 1):
            target = Run(shop, f"run-{number:026}")
            thief.write(target, "plan.json", {**order, "run": target.id, "issued_at": moment(), **changes})
            task = thief.start(target, "plan", **more)
            exit_code(world, task)
            printed = wait_until(lambda task=task: said(world, task), "the output of the task")
            assert why in printed and "plangate: init" not in printed, printed
    run.reject()
    run.ended_well("rejected")
