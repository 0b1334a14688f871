"""Which first plans are due, and what is said about them. The plans themselves are played in tests/e2e/repositories/test_baselines.py."""

import json
import pathlib
import shlex
from types import SimpleNamespace

import pytest

from deploy.install import denied_plans, first_plan_report, first_plans, main_plans, plan_grants, workspaces
from deploy.install.checkout import Checkout
from deploy.install.first_plan_report import FirstPlans
from deploy.install.installation import Installation
from deploy.install.plan_results import Change, Denial, Outcome, Result
from deploy.install.workspaces import Workspace
from deploy.places import ROOT
from deploy.settings import parse
from test_preflight import NUMBER, REGION
from test_tutorial_installation import account

REPOSITORY, KEY = "github.com/acme/shop", f"arn:aws:kms:{REGION}:{NUMBER}:key/1"
ENGINE = {"engine": {"name": "opentofu", "version": "1.11.6"}, "policy": "default"}
STATE = {"bucket": "states", "key": "shop", "region": REGION}
CONNECTED, KEPT, BESIDE = {"pull_requests": {"repository": REPOSITORY}}, {"backend": STATE | {"use_lockfile": True}}, {"beside": STATE}
READ_ONLY = "arn:aws:iam::aws:policy/ReadOnlyAccess"


class Journal:
    def __init__(self):
        self.entries = {}

    def write(self, entries):
        self.entries = {name: value for name, value in (self.entries | entries).items() if value is not None}


class Api:
    """Answers the CLI's commands from a few documents."""

    def __init__(self):
        self.documents, self.grants, self.changes, self.refuses = {}, {}, {}, False

    def ask(self, kind, verb=None, name=None, *, missing=False, as_deployer=False):
        match kind, verb:
            case "whoami", _:
                return {} if as_deployer else {"person": "administrator", "grants": [each["spec"] for each in self.grants.values()]}
            case "workspace", "get":
                return {"document": self.documents.get(name, {})}
            case "grant", "get":
                return name in self.grants and {"document": self.grants[name]}
            case "grant", "list":
                return {"documents": list(self.grants.values())}
        return {"change": {"status": self.changes[name]}}

    def change(self, _, kind, verb, name, *options, document=None):
        if verb == "delete":
            del self.grants[name]
        elif not self.refuses:
            self.grants[document["id"]] = document
        return not self.refuses


def existing(name="shop", **fields):
    told = {**ENGINE, "parameters": {"PlanPolicyArns": READ_ONLY}, **fields}
    spec = {"name": name, "plan_role": f"arn:aws:iam::{NUMBER}:role/plangate/gate/ws-{name}-plan", **told}
    return Workspace(name, told, f"ws-{name}", {"id": f"ws-{name}", "spec": spec}, True, outputs={"SecretPrefix": "/"})


def installation(*listed):
    settings = parse({"region": REGION, "stack": "gate", "parameters": {}, "workspaces": {each.name: ENGINE for each in listed}})
    one = Installation(account({}), settings, None, [], Journal(), pathlib.Path("deploy.json"), list(listed))
    one.journal.write({each.identity: workspaces.recorded(settings, each) for each in listed if each.document})
    api = Api()
    one.administrator = lambda: api
    return one


def due(one):
    return list(one.journal.entries.get(first_plans.DUE, {}))


@pytest.mark.parametrize(("before", "after", "is_due"), [
    (None, CONNECTED, True), (None, KEPT, True), (None, BESIDE, True), (None, {}, False), ({}, CONNECTED, True), (BESIDE, KEPT, True),
    (KEPT, {"backend": STATE | {"dynamodb_table": "locks"}}, True), (CONNECTED | KEPT, CONNECTED | KEPT, False), (BESIDE, {}, False),
    (CONNECTED, {"pull_requests": {"repository": REPOSITORY, "decide": True}}, False)])
def test_a_plan_is_due_after_a_connection_or_a_switch_and_not_after_an_upgrade(before, after, is_due):
    workspace = Workspace("shop", ENGINE) if before is None else existing(**before)
    one = installation(workspace)
    workspace.told = ENGINE | after
    first_plans.mark_due(one)
    assert due(one) == ["shop"] * is_due


def test_a_due_plan_follows_a_rename_and_ends_with_its_workspace():
    one = installation(existing("store", renamed_from="shop"))
    one.journal.write({first_plans.DUE: {"shop": {}, "removed": {}}})
    first_plans.mark_due(one)
    assert due(one) == ["store"]


@pytest.fixture
def planning(monkeypatch):
    """Runs the step for a network and its reader. `outcomes` has a list for each, of which each plan takes one. `asked` gets the baseline's command."""
    one = installation(existing("network", **KEPT), existing("app", **KEPT))
    one.journal.write({first_plans.DUE: {"network": {}, "app": {}}})
    made = SimpleNamespace(one=one, api=one.administrator(), outcomes={}, asked=[], answer={"result": "confirmed"})
    made.api.documents = {each.identity: {"baseline": {"status": "missing"}} for each in one.workspaces}
    made.api.program, made.api.environment = "plangate", {}

    def plan(_, chosen, *__):
        return [Result(each.name, each.identity, *made.outcomes[each.name].pop(0), run=f"run-{each.name}") for each in chosen]

    def acknowledge(command, **_):
        made.asked.append(runs := command[command.index("--baseline") + 1:])
        return SimpleNamespace(stdout=json.dumps({"baselines": [{"run": run, **made.answer} for run in runs]}))

    monkeypatch.setattr(main_plans, "plan", plan)
    monkeypatch.setattr(first_plans.subprocess, "run", acknowledge)
    return made


CLEAN, WAITS = (Outcome.NO_CHANGES,), (Outcome.NOT_PLANNED, "outputs-unavailable", "no outputs")


def test_a_reader_is_planned_again_once_its_source_is_confirmed(planning):
    planning.outcomes = {"network": [CLEAN], "app": [WAITS, CLEAN]}
    assert list(first_plans.run(planning.one, asks=True).to_do()) == []
    assert planning.asked == [["run-network"], ["run-app"]] and due(planning.one) == []


def test_without_a_person_nothing_is_confirmed(planning):
    planning.outcomes = {"network": [CLEAN], "app": [WAITS]}
    to_do = [(each.code, each.commands) for each in first_plans.run(planning.one, asks=False).to_do()]
    assert to_do == [("confirm-baseline", ("plangate workspace acknowledge --baseline run-network",)), ("plan-again", ("plangate-install",))]
    assert planning.asked == [] and due(planning.one) == ["network", "app"]


@pytest.mark.parametrize(("answer", "codes"), [({"result": "ready"}, ["confirm-baseline"]),
                                               ({"result": "refused", "message": "the state has changed"}, ["fix-baseline", "plan-again"])])
def test_a_declined_or_refused_baseline_stays_due(planning, answer, codes):
    planning.outcomes, planning.answer = {"network": [CLEAN], "app": [CLEAN]}, answer
    assert [each.code for each in first_plans.run(planning.one, asks=True).to_do()] == codes and due(planning.one) == ["network", "app"]


def test_a_baseline_that_waits_for_a_second_administrator_is_planned_again_only_when_it_has_lapsed(planning):
    planning.outcomes, planning.answer = {"network": [CLEAN, CLEAN], "app": [CLEAN, CLEAN]}, {"result": "waiting", "change": "chg-1"}
    first_plans.run(planning.one, asks=True)
    planning.api.changes["chg-1"], planning.one.held_changes = "waiting", []
    assert first_plans.run(planning.one, asks=True).results == {} and set(planning.one.held_changes) == {"chg-1"}
    planning.api.changes["chg-1"] = "lapsed"
    assert list(first_plans.run(planning.one, asks=False).results) == ["network", "app"]


def test_an_apply_ends_what_is_due_and_a_switch_that_is_not_accepted_waits(planning):
    planning.outcomes = {name: [(Outcome.FAILED, "plan-errored", "an error")] for name in ("network", "app")}
    assert first_plans.run(planning.one, asks=True).failed == ["network", "app"]
    planning.api.documents["ws-network"] = {"known": {"current": {"run": "run-applied"}}}
    planning.one.workspaces[1].told["backend"] = STATE | {"key": "moved"}
    assert first_plans.run(planning.one, asks=True).results == {} and due(planning.one) == ["app"]


def test_the_checkout_of_another_repository_is_not_planned(tmp_path):
    one = installation(existing("app", reads=[{"workspace": "ws-network"}], **CONNECTED), existing("network", **CONNECTED))
    results = main_plans.plan(one, one.workspaces, Checkout(tmp_path, "github.com/acme/other", "https://github.com"))
    assert [(each.workspace, each.code) for each in results] == [("network", "no-checkout"), ("app", "no-checkout")]
    item, = FirstPlans(one, {each.workspace: each for each in results}).to_do()
    assert shlex.split(*item.commands) == ["plangate-install", "--settings", str(pathlib.Path("deploy.json").resolve())]


def test_the_grant_covers_many_workspaces_and_only_shrinks():
    api, identities = Api(), [f"ws-{number}" for number in range(250)]

    def granted():
        return sorted(len(each["spec"]["workspaces"]) for each in api.grants.values())

    assert plan_grants.permit(api, identities) == set() and granted() == [50, 200]
    plan_grants.withdraw(api, {"ws-1", "ws-2"})
    api.refuses = True
    assert granted() == [2] and plan_grants.permit(api, ["ws-1", "ws-3"]) == {"ws-3"}


OBJECT, TARGET = "arn:aws:s3:::site/index.html", "arn:aws:sts::444455556666:assumed-role/ws-shop-plan"


@pytest.mark.parametrize(("denial", "place"), [
    (Denial("kms:Decrypt", KEY, f"arn:aws:sts::{NUMBER}:assumed-role/ws-shop-plan", "identity-based policy"), "PlanPolicyArns"),
    (Denial("glue:GetConnection"), "PlanPolicyArns"), (Denial("secretsmanager:GetSecretValue", "arn"), "PlanSecretArns"),
    (Denial("kms:Decrypt", KEY, TARGET), "other-role"), (Denial("kms:Decrypt", KEY, policy="resource-based policy"), "resource-policy"),
    (Denial("kms:Decrypt", KEY, policy="resource-based policy", explicit=True), "limiting-policy"),
    (Denial("kms:Decrypt", KEY, policy="service control policy"), "limiting-policy"),
    (Denial("s3:GetObject", OBJECT, policy="identity-based policy", explicit=True), "plan_reads"), (Denial("s3:GetObject"), "plan_reads"),
    (Denial("s3:GetObject", "arn:aws:s3:::states/shop.tflock"), "resource-policy")])
def test_a_denial_is_sent_to_the_policy_that_decides(denial, place):
    workspace = existing(**KEPT)
    fix = denied_plans.Fix.of(denial, workspace)
    item, = denied_plans.to_do(installation(workspace), [(workspace, [fix])])
    assert fix.place == place and (denial.resource or "RESOURCE-ARN" in item.text) and (denial.resource or "RESOURCE-ARN") in item.text + str(item.commands)


def test_a_provider_without_a_named_role_was_denied_in_the_target_account():
    target = "arn:aws:iam::444455556666:role/plangate/ws-shop-plan"
    workspace = existing(estate={"plan_role": target}, **KEPT)
    denials = [Denial("glue:GetConnection"), Denial("kms:Decrypt", KEY, TARGET), Denial("s3:GetObject", "arn:aws:s3:::states/shop")]
    assert [denied_plans.Fix.of(each, workspace).role for each in denials] == [target, target, workspace.spec["plan_role"]]


def test_workspaces_with_the_same_denial_share_a_policy_and_keep_their_others():
    listed = [existing("a"), existing("b")]
    item, = denied_plans.to_do(installation(*listed), [(each, [denied_plans.Fix.of(Denial("kms:Decrypt", KEY), each)]) for each in listed])
    command, value = shlex.split(item.commands[0]), json.loads(f"{{{item.commands[1]}}}")
    assert json.loads(command[-1])["Statement"] == [{"Effect": "Allow", "Action": "kms:Decrypt", "Resource": KEY}]
    assert value == {"PlanPolicyArns": f"{READ_ONLY},arn:aws:iam::{NUMBER}:policy/{command[command.index('--policy-name') + 1]}"}


def test_every_kind_of_change_is_named_without_its_values():
    plan = json.loads((ROOT / "docs/schemas/examples/projection.v2.json").read_text())[0]
    plan["outputs"] = [*plan.get("outputs", []), {"name": "unchanged", "actions": ["no-op"]}]
    result = Result.of_run(existing(), {"run": {"id": "run-1", "status": "planned"}, "projection": {"projection": plan}})
    assert [each.action for each in result.changes] == ["import", "move", "replace", "destroy", "update", "invoke"]
    assert not any(value in "\n".join(first_plan_report.lines([result])) for value in ("ami-2", "green", "acme-archive"))


def test_a_canceled_run_has_not_passed_and_names_from_a_repository_are_inert():
    assert not Result.of_run(existing(), {"run": {"id": "run-1", "status": "canceled"}}).passed
    result = Result("shop", "ws-shop", Outcome.CHANGES, run="run-1", changes=(Change("create", 'a.b["\x1b[2J"]'),) * 30)
    shown = first_plan_report.lines([result])
    assert len(shown) == 22 and "\x1b" not in "".join(shown)
