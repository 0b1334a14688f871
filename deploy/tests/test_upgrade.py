"""An upgrade by the installer's own steps. AWS and both releases are one object, which refuses each write that would be unsafe at that moment."""

import contextlib
import copy
import io
import itertools
import json
from types import SimpleNamespace
from unittest import mock

import pytest

from deploy import DeployError, changes, gate, onboard, stored_format, template
from deploy.in_flight import InFlight
from deploy.install import direct_api, steps, upgrade, upgrade_checks
from deploy.install.installation import Installation
from deploy.release import ROOT
from deploy.settings import load

SHOP, OWN = "ws-0123456789abcdef", "ws-fedcba9876543210"
REPOSITORY, ROLES = "github.com/acme/shop", "arn:aws:iam::111122223333:role/plangate"
OLD = {"RecordFormat": "6", "CodeBucket": "code", "CodePrefix": "releases/0.6.0-abc", "RunnerImage": "old", "OrderKeys": "first", "OldestClient": "0.2",
       "SharedRolePaths": "ENABLED", "AdministratorRoleArn": "administrator", "EarlierTaskDefinitions": ""}
REVIEWER = {"binding": "rules", "sets": ["everyday"]}
ENTRY = {"engine": {"name": "opentofu", "version": "1.12.6"}, "policy": "default", "pull_requests": {"repository": REPOSITORY},
         "automatic_approval": True, "reviewer": REVIEWER | {"reviewed_plans": True}}


class Killed(BaseException):
    """The installer's process has ended."""


def by(person):
    return {"choice": "approve", "by": {"kind": "person", "person": person}}


def roles(identity, shared=False):
    return {phase: f"{ROLES}/{phase}/{'' if shared else 'gate/gate-'}{identity}-{phase}" for phase in ("plan", "apply")}


class World:
    """`stop_at` is the number of the write after which the installer is killed, or which fails with `failure`."""

    def __init__(self, path):
        self.path, self.writes, self.stop_at, self.failure = path, [], None, None
        self.parameters, self.status, self.frozen, self.journal = dict(OLD), "UPDATE_COMPLETE", None, {}
        self.parts_to_migrate, self.polls_of_apply, self.on_poll = 2, 3, lambda: None
        self.runs = {"run-applying": {"status": "applying", "decision": by("ana")}, "run-approved": {"status": "approved", "decision": by("ben")},
                     "run-half": {"status": "awaiting_approval", "agreements": [{"decision": by("cleo")}]},
                     "run-reviewed": {"status": "awaiting_approval", "on_merge": {"reviews": [{"decision": by("dana")}]}},
                     "run-waiting": {"status": "awaiting_approval"}}
        self.documents = {"workspaces": [], "policies": [], "principals": [], "groups": [], "grants": []}
        self.stack_roles, self.trust, self.denied, self.turns_automatic_off = roles(SHOP), {}, set(), False
        self.shop = self.add_workspace(SHOP, "shop", self.stack_roles, **copy.deepcopy(ENTRY))
        self.journal[SHOP] = copy.deepcopy(ENTRY) | {"secrets": []}
        self.settings = {"region": "eu-central-1", "stack": "gate", "release": "old", "workspaces": {"shop": copy.deepcopy(ENTRY)},
                         "parameters": {"AdministratorRoleArn": "administrator", "SharedRolePaths": "ENABLED", "OldestClient": "0.2"}}
        self.edit_settings()

    def edit_settings(self, **fields):
        self.settings |= fields
        self.path.write_text(json.dumps(self.settings))

    def add_workspace(self, identity, name, named, **spec):
        spec |= {"name": name, "plan_role": named["plan"], "apply_role": named["apply"], "sealed_bucket": "bucket"}
        self.documents["workspaces"].append({"id": identity, "namespace": name, "owner": "platform", "spec": spec})
        return spec

    @property
    def is_new(self):
        return self.parameters["RecordFormat"] == "9"

    @contextlib.contextmanager
    def write(self, name):
        is_last = len(self.writes) + 1 == self.stop_at
        if is_last and self.failure:
            self.stop_at = None
            raise self.failure
        yield
        self.writes.append(name)
        if is_last:
            raise Killed

    # -- the API

    def send(self, method, path, body):
        if self.is_new and self.parts_to_migrate:
            return 503, {"error": {"reason": "unavailable", "details": {"upgrading": True}}}
        _, _, name, *identity = path.split("/")
        if method == "POST":
            return self.change_freeze(name, json.loads(body)["reason"])
        if name == "gate":
            return 200, {"frozen": self.frozen}
        if name == "runs":
            return 200, {"run": self.run(identity[0])}
        if identity:
            return 200, {"document": {"lock": {"run": "run-applying"} if self.polls_of_apply else {}}}
        return 200, {"documents": copy.deepcopy(self.documents[name])}

    def run(self, identity):
        if identity == "run-applying" and self.frozen and self.polls_of_apply:
            self.polls_of_apply -= 1
            self.on_poll()
        has_ended = identity == "run-applying" and not self.polls_of_apply
        return {"id": identity, "workspace": SHOP, **self.runs[identity], **({"status": "applied"} if has_ended else {})}

    def change_freeze(self, name, reason):
        if bool(self.frozen) == (name == "freeze"):
            return 409, {"error": {"reason": "already-frozen" if self.frozen else "not-frozen"}}
        assert name == "freeze" or not self.is_new or {"workspaces", "ci-roles"} <= set(self.writes), "runs would start with old roles"
        with self.write(name):
            self.frozen = {"by": "administrator", "reason": reason} if name == "freeze" else None
        return 200, {}

    # -- AWS

    def describe(self, *_):
        outputs = dict.fromkeys(("ApiId", "ApiUrl", "MachinePlanOnlyArn", "MachineApplicableArn", "GateKeyArn", "ExchangeBucket"), "some")
        outputs |= {"TaskDefinition": "runner:2" if self.is_new else "runner:1", "ConfigureFunctionArn": "configure", "SweepFunctionArn": "sweep"}
        return {"StackStatus": self.status, "Parameters": [{"ParameterKey": name, "ParameterValue": value} for name, value in self.parameters.items()],
                "Outputs": [{"OutputKey": name, "OutputValue": value} for name, value in outputs.items()]}

    def workspace_stacks(self, *_):
        outputs = [{"OutputKey": f"{phase.capitalize()}RoleArn", "OutputValue": arn} for phase, arn in self.stack_roles.items()]
        return [({onboard.ID: SHOP, onboard.NAME: "shop"}, {"StackStatus": "UPDATE_COMPLETE", "Outputs": outputs})]

    def make(self, _, stack, url, parameters, *__):
        parameters = {"OrderKeys": "first"} | parameters
        listed = [{"Action": "Modify", "LogicalResourceId": "ApiFunction", "ResourceType": "AWS::Lambda::Function"}] * (parameters != self.parameters)
        return changes.ChangeSet(stack, "id", False, listed, parameters, self.parameters)

    def carry_out(self, _, change_set):
        if not change_set.pending:
            return
        if self.is_new != (change_set.parameters["RecordFormat"] == "9"):
            assert self.frozen and not self.polls_of_apply, "an apply would overlap the update"
            assert self.parts_to_migrate == 2, "the previous release cannot read migrated data"
        with self.write("update"):
            self.parameters = change_set.parameters

    def invoke(self, FunctionName, **_):
        if FunctionName == "sweep":
            assert not self.frozen or self.frozen["by"] != "administrator"
            with self.write("sweep"):
                return {}
        assert self.is_new
        if self.parts_to_migrate:
            with self.write("migrate"):
                self.parts_to_migrate -= 1
                self.shop["reviewer"] = REVIEWER
                self.shop["automatic_approval"] &= not self.turns_automatic_off
        return {"Payload": io.StringIO(json.dumps({"format": 9, "done": not self.parts_to_migrate, "documents": 1, "runs": 1}))}

    def simulate(self, PolicySourceArn, ActionNames, **_):
        return {"EvaluationResults": [{"EvalActionName": each, "EvalDecision": "implicitDeny" if each in self.denied else "allowed"} for each in ActionNames]}

    def put_journal(self, Body, **_):
        with self.write("journal"):
            self.journal = json.loads(Body)

    def deploy_workspaces(self, one):
        assert self.is_new and not self.parts_to_migrate
        if "workspaces" not in self.writes:
            with self.write("workspaces"):
                pass
        for each in one.workspaces:
            self.shop |= steps.workspaces.new_fields(one.settings, one.journal, each)
            one.journal.write({each.identity: steps.workspaces.recorded(one.settings, each)})

    def connect(self, *_):
        if "ci-roles" not in self.writes:
            with self.write("ci-roles"):
                pass

    # -- the installer

    @contextlib.contextmanager
    def account(self):
        account = mock.MagicMock(pause=0, partition="aws", number="111122223333", region="eu-central-1", caller={"Arn": "arn:aws:iam::111122223333:user/ana"})
        account.code_bucket.return_value = "code"
        account.client().configure_mock(invoke=self.invoke, put_object=self.put_journal, simulate_principal_policy=self.simulate,
                                        get_object=lambda **_: {"Body": io.StringIO(json.dumps(self.journal))})
        definition = json.dumps({"States": {"Apply": {"Arguments": {"TaskDefinition": "runner:1"}}}})
        cli = SimpleNamespace(ask=lambda kind, _: self.send("GET", f"/v1/{direct_api.COLLECTIONS[kind]}", None)[1])
        with contextlib.ExitStack() as patches:
            for owner, members in [
                    (changes, {"describe": self.describe, "make": self.make}), (gate, {"carry_out": self.carry_out}),
                    (onboard, {"stacks": self.workspace_stacks}),
                    (gate.Deployment, {"upload": lambda _: 0}), (InFlight, {"find": lambda *_: InFlight({definition: list(self.runs)})}),
                    (direct_api.DirectApi, {"_send": lambda _, *request: self.send(*request), "of": lambda *_: direct_api.DirectApi(account, "", None)}),
                    (steps.administrator, {"permit": lambda *_: None}), (steps.control_planes, {"find": lambda *_: []}),
                    (upgrade_checks.roles, {"find": lambda _, name: {"AssumeRolePolicyDocument": self.trust}}),
                    (Installation, {"runner_image": lambda one, push: {"RunnerImage": "new"} if one.engines else {}, "administrator": lambda _: cli,
                                    "prepare": lambda _, each, __: setattr(each, "change_set", changes.ChangeSet("", "", False, [], {}, {})),
                                    "all_workspaces": lambda one: self.deploy_workspaces(one)}),
                    (steps, dict.fromkeys(("_name_mistakes", "_answer_for_bots", "_settle_states", "_conclude"), lambda *_: None)),
                    (steps.upgrade_reads.checkout, dict.fromkeys(("find", "without_remote"), lambda *_: None)),
                    (steps, {"_connect": self.connect})]:
                patches.enter_context(mock.patch.multiple(owner, **members))
            yield account

    def install(self, yes=True, engines=("one",), prefix="releases/0.9.0-def"):
        release = SimpleNamespace(folder=ROOT / "infra", prefix=prefix, told="0.9.0", manifest={"architecture": "arm64"})
        with self.account() as account:
            settings = load(self.path)
            one = Installation(account, settings, release, list(engines), steps.Journal(account, "gate"), self.path)
            with mock.patch.object(steps, "_begin", return_value=one):
                steps.install(account, settings, steps.Options(self.path, None, yes, unchecked=True))

    def go_back(self, version="0.6.0"):
        with self.account() as account:
            upgrade.go_back(account, load(self.path), steps.Journal(account, "gate"), version, yes=True)

    def assert_upgraded(self):
        assert (self.is_new, self.parts_to_migrate, self.frozen, upgrade.ENTRY in self.journal) == (True, 0, None, False)
        assert [each for each in self.writes if each != "journal"][-1] == "sweep" and steps.upgrade_reads.DUE not in self.journal
        assert self.writes.count("migrate") == 2
        assert self.parameters["EarlierTaskDefinitions"] == "" and not {"OldestClient", "SharedRolePaths"} & self.parameters.keys()
        settings = load(self.path)
        assert settings.parameters == {"AdministratorRoleArn": "administrator"}
        assert settings.workspaces["shop"]["reviewer"] == self.shop["reviewer"] == REVIEWER


@pytest.fixture
def world(tmp_path):
    return World(tmp_path / "deploy.json")


def stopped_worlds(tmp_path, failure=None):
    """One for each write of an upgrade."""
    for number in itertools.count(1):
        world = World(tmp_path / "deploy.json")
        world.stop_at, world.failure = number, failure
        try:
            world.install()
        except (Killed, DeployError):
            yield world
        else:
            assert number > 12
            return


def test_the_installer_and_the_template_have_one_format():
    declared = template.read((ROOT / "infra/gate.yaml").read_text())["Parameters"][stored_format.NAME]
    assert [declared["Default"]] == declared["AllowedValues"] == [str(stored_format.CURRENT)]


def test_one_unattended_command_upgrades_and_a_second_one_changes_nothing(world, capsys):
    world.install()
    world.assert_upgraded()
    assert [each for each in world.writes if each != "journal"] == ["freeze", "update", "migrate", "migrate", "workspaces", "ci-roles", "unfreeze", "sweep"]
    lapsing = [line for line in capsys.readouterr().out.partition("freezing")[0].splitlines() if line.startswith("  ! ")]
    assert [(line.split()[4], line.split()[-1]) for line in lapsing] == [("run-approved", "ben"), ("run-half", "cleo"), ("run-reviewed", "dana")]

    before = list(world.writes), world.path.read_text()
    world.install(yes=False)
    assert (world.writes, world.path.read_text()) == before


def test_an_upgrade_that_nobody_confirms_writes_nothing(world):
    before = world.path.read_text()
    with pytest.raises(DeployError):
        world.install(yes=False)
    assert (world.writes, world.path.read_text()) == ([], before)


def test_an_upgrade_that_is_killed_after_any_write_can_be_repeated(tmp_path):
    for world in stopped_worlds(tmp_path):
        world.install()
        world.assert_upgraded()
        assert world.writes.count("update") == world.writes.count("freeze") == 1


def test_a_failed_write_leaves_the_previous_release_unfrozen_or_the_new_one_frozen_until_the_end(tmp_path):
    for world in stopped_worlds(tmp_path, DeployError("refused")):
        assert bool(world.frozen) == (world.is_new and "unfreeze" not in world.writes)
        world.install()
        world.assert_upgraded()


def test_the_previous_release_comes_back_until_the_migration_and_never_afterwards(tmp_path):
    restored = []
    for world in stopped_worlds(tmp_path):
        was_new, writes = world.is_new, list(world.writes)
        if was_new and writes[-1] != "update":
            with pytest.raises(DeployError):
                world.go_back()
            assert world.writes == writes
            continue
        with pytest.raises(DeployError):
            world.go_back("0.5.0")
        world.go_back()
        assert (world.parameters, world.frozen, upgrade.ENTRY in world.journal) == (OLD | {"EarlierTaskDefinitions": "runner:1" * was_new}, None, False)
        assert load(world.path).workspaces["shop"] == ENTRY
        restored.append(was_new)
        world.install()
        world.assert_upgraded()
    assert restored == [False, False, True]


def test_a_migration_that_has_not_begun_needs_consent_again_and_one_that_is_stuck_can_get_another_release(world):
    world.stop_at = 3
    with pytest.raises(Killed):
        world.install()
    with pytest.raises(DeployError):
        world.install(yes=False)
    assert world.writes == ["journal", "freeze", "update"]
    world.install(prefix="releases/0.9.1-fixed")
    world.assert_upgraded()
    assert world.writes[3:6] == ["update", "journal", "migrate"]


def test_somebody_elses_freeze_stays_also_after_an_interruption(tmp_path):
    for number in range(1, 12):
        world = World(tmp_path / "deploy.json")
        world.stop_at, world.frozen = number, (incident := {"by": "ana", "reason": "upgrade by plangate-install"})
        with pytest.raises(Killed):
            world.install()
        world.install()
        assert world.frozen is incident and world.is_new and upgrade.ENTRY not in world.journal


def test_a_freeze_that_is_lifted_during_the_wait_is_set_again(world):
    world.frozen = {"by": "ana", "reason": "an incident"}
    world.on_poll = lambda: world.polls_of_apply or setattr(world, "frozen", None)
    world.install()
    world.assert_upgraded()


def test_an_apply_that_does_not_end_stops_the_upgrade_and_its_freeze(world, monkeypatch):
    monkeypatch.setattr(upgrade, "MAX_WAIT_SECONDS", -1)
    with pytest.raises(DeployError, match="run-applying"):
        world.install()
    assert (world.parameters, world.frozen, upgrade.ENTRY in world.journal) == (OLD, None, False)


@pytest.mark.parametrize("turns_off", [False, True])
def test_the_settings_do_not_undo_the_migration(world, turns_off):
    world.turns_automatic_off = turns_off
    del world.journal[SHOP]
    world.install()
    assert world.shop["automatic_approval"] is load(world.path).workspaces["shop"]["automatic_approval"] is not turns_off


def problems(world, capsys, **options):
    """Those of an upgrade that must stop before any write, or none of one that ends."""
    try:
        world.install(**options)
    except DeployError:
        assert world.writes == []
        _, *found = capsys.readouterr().out.split("problem: ")
        assert found
        return found
    assert world.is_new
    return []


@pytest.mark.parametrize("confirmed_in", ["workspace_defaults", "workspaces"])
def test_shared_roles_move_only_once_the_administrator_has_seen_the_policies_to_edit(world, capsys, confirmed_in):
    world.stack_roles = roles(SHOP, shared=True)
    world.shop |= {f"{phase}_role": arn for phase, arn in world.stack_roles.items()}
    world.shop |= {"estate": {"plan_role": "estate-reader", "apply_role": "estate-writer"}, "aws_roles": [{"apply_role": "mapped"}]}
    found, = problems(world, capsys)
    assert all(each in found for each in (*world.stack_roles.values(), *roles(SHOP).values(), "estate-reader", "estate-writer", "mapped"))

    confirmation = {"parameters": {"GateName": "gate"}}
    world.edit_settings(**{confirmed_in: {"shop": ENTRY | confirmation} if confirmed_in == "workspaces" else confirmation})
    assert problems(world, capsys) == []


@pytest.mark.parametrize(("shared", "denied", "stops"), [(True, set(), True), (False, {"s3:ListBucket"}, True), (False, set(), False)])
def test_a_stack_that_is_not_the_installers_has_to_be_updated_first(world, capsys, shared, denied, stops):
    world.add_workspace(OWN, "own", roles(OWN, shared))
    world.denied = denied
    assert [roles(OWN, shared)["apply"] in each for each in problems(world, capsys)] == [True] * stops


@pytest.mark.parametrize(("subject", "more", "grant", "stops"), [
    ("repo:acme/shop:pull_request", {}, {}, True), ("repo:Acme/*", {}, {}, True), ("repo:acme@1/shop@2:ref:refs/heads/*", {}, {}, True),
    (["other", "project_path:acme/shop:ref_type:branch:ref:*"], {}, {"person": None, "group": "bots"}, True),
    ("repo:acme/shop:ref:refs/heads/main", {}, {}, False), ("repo:acme/other:*", {}, {}, False),
    ("project_path:acme/shop:*", {"issuer:ref_protected": "true"}, {}, False), ("repo:acme/shop:*", {}, {"actions": ["plan-pull-request"]}, False),
    ("repo:acme/shop:*", {}, {"workspaces": [OWN]}, False)])
def test_a_hand_made_ci_role_must_not_let_pull_requests_propose_applies(world, capsys, subject, more, grant, stops):
    world.trust = {"Statement": [{"Effect": "Allow", "Condition": {"StringLike": {"issuer:sub": subject}, "StringEquals": {"issuer:aud": "sts", **more}}}]}
    world.documents |= {"principals": [{"id": "ci", "spec": {"person": "ci", "bot": True, "iam": [{"role": "own-role"}]}}],
                        "groups": [{"id": "bots", "spec": {"members": ["ci"]}}],
                        "grants": [{"id": "own-grant", "spec": {"person": "ci", "workspaces": ["*"], "actions": ["propose"], **grant}}]}
    assert ["own-role" in each and "own-grant" in each for each in problems(world, capsys)] == [True] * stops


def test_the_deployer_must_be_allowed_to_migrate(world, capsys):
    world.denied = {"lambda:InvokeFunction"}
    assert [each.split(":")[-1].strip() for each in problems(world, capsys)] == ["gate-configure", "gate-sweep"]


@pytest.mark.parametrize(("image", "stops"), [("old", True), ("another", False)])
def test_an_image_of_ones_own_must_be_a_new_one(world, capsys, image, stops):
    world.edit_settings(parameters={"AdministratorRoleArn": "administrator", "RunnerImage": image})
    assert len(problems(world, capsys, engines=())) == stops
