"""The sample run after a deployment, on a laptop stack: first without a way to the provider, then with everything."""

import contextlib
import json
import os
import pathlib
import shutil
import subprocess
from types import SimpleNamespace
from typing import Any
from unittest import mock

import pytest

from company import organization_policy
from deploy import DeployError
from deploy.account import Account
from deploy.install import steps as install
from deploy.install.workspaces import Workspace
from deploy.onboard import CommandFailed
from deploy.release import ROOT, Release
from deploy.settings import Settings
from deploy.try_out import controls, diagnosis, sample, steps
from local import deploy
from local.slack import CHANNEL, Slack
from local.stack import REGION, Stack

PROVIDER = 'terraform {\n  required_providers {\n    sample = {\n      source = "registry.terraform.io/plangate/sample"\n    }\n  }\n}\n\n'


@pytest.fixture
def mirror(tmp_path: pathlib.Path) -> pathlib.Path:
    """The mirror with the small provider of tests/provider. `make test` builds it."""
    built = pathlib.Path(os.environ.get("CARGO_TARGET_DIR", ROOT / "target")) / "test-provider/mirror"
    assert built.is_dir(), "make provider"
    return pathlib.Path(shutil.copytree(built, tmp_path / "mirror"))


@pytest.mark.stack
def test_the_sample_run_says_what_works_and_what_does_not(
        tmp_path: pathlib.Path, mirror: pathlib.Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> None:
    with Slack() as slack, Stack.start(f"try-out-{os.environ.get('PYTEST_XDIST_WORKER', 'main')}-{os.getpid()}") as stack:
        gate = deploy.deploy_gate(stack, engine=deploy.quick_engine(stack), provider_mirror=mirror, slack=slack)
        engine = {"name": gate.engine.name, "version": gate.engine.version}
        settings = Settings(REGION, gate.name, {}, {}, {}, {"shop": {"engine": engine, "policy": "default"}})
        shutil.copy(ROOT / "infra/workspace.yaml", tmp_path)
        (tmp_path / "manifest.json").write_text("{}")
        release = Release(tmp_path, {"version": "1.0.0", "files": {}})
        for name in ("AWS_ENDPOINT_URL", "AWS_PROFILE"):
            monkeypatch.delenv(name, raising=False)
        account = Account(stack.session(), 0.2)

        def tries_out(**more: Any) -> str:
            try:
                steps.try_out(account, settings, release, deploy.binary("plangate", "dev"), gate.api, yes=True, **more)
            finally:
                said.append(capsys.readouterr().out)
            return said[-1]

        administrator = steps.Administrator(account, gate.administrator, gate.api, deploy.binary("plangate", "dev"))

        def sample_workspace() -> dict[str, Any]:
            return next(each for each in administrator.ask("workspace", "list")["documents"] if each["spec"]["name"] == steps.NAME)

        # The mirror lacks the provider. The command reports that everything else works.
        said: list[str] = []
        write_resource = sample.write_resource
        with pytest.raises(DeployError, match="does not work yet"):
            tries_out()
        for part in ("image", "network", "roles", "keys", "logs", "destroy"):
            assert f"  ok      {part}: " in said[0], said[0]
        assert "  FAILED  registry: " in said[0] and "init-failed" in said[0] and "=> Let the runner's subnets reach" in said[0]
        assert "Slack: not tested" in said[0]
        assert not controls.is_relaxed(sample_workspace())

        def with_provider(folder: pathlib.Path, _: str) -> pathlib.Path:
            folder.mkdir()
            (folder / "main.tf").write_text(PROVIDER + f'variable "{sample.VARIABLE}" {{\n  type = string\n}}\n')
            environment = {"PATH": os.defpath, "HOME": str(tmp_path), "CHECKPOINT_DISABLE": "1"}
            subprocess.run([gate.engine.path, "providers", "lock", f"-fs-mirror={mirror}"], cwd=folder, env=environment, check=True, capture_output=True)
            return folder

        # The API's role has presigned the upload, so the policy needs an exemption for that role.
        (policy := stack.directory / "organization-policy").write_text(organization_policy("NoPresignedUrls"))
        monkeypatch.setattr(sample, "write_resource", lambda folder: with_provider(folder, ""))
        with pytest.raises(DeployError, match="does not work yet"):
            tries_out(in_installer=True)
        assert said[-1].startswith("  FAILED  upload: ") and f"role/plangate/control/{gate.name}-api" in said[-1]
        policy.unlink()
        monkeypatch.setattr(sample, "write_resource", write_resource)

        # The same workspace again, with a provider that the mirror has, and with Slack.
        monkeypatch.setattr(sample, "write_provider", with_provider)
        text = tries_out(channel=CHANNEL)
        assert "already has a stack" in text and "FAILED" not in text and "  ok      registry: " in text and f"is in the channel {CHANNEL}" in text
        assert "everything works" in text

        # Afterwards nobody has rights in the workspace, it is frozen, and its state is empty.
        assert "was not deleted" not in "".join(said)
        assert [administrator.ask(kind, "list")["documents"] for kind in ("grant", "principal")] == [[], []]
        workspace = sample_workspace()
        assert not controls.is_relaxed(workspace)
        assert steps.TITLE in json.dumps(slack.messages, default=str)
        assert administrator.ask("workspace", "get", workspace["id"])["document"]["lock"]["frozen"]
        state = stack.client("s3").get_object(Bucket=workspace["spec"]["state"]["bucket"], Key=workspace["spec"]["state"]["key"])["Body"].read()
        assert json.loads(state)["resources"] == []
        secrets = [{"Key": "Name", "Option": "Contains", "Values": [workspace["id"]]}]
        assert stack.client("ssm").describe_parameters(ParameterFilters=secrets)["Parameters"] == []

        # An upgrade restores what an earlier release has left relaxed, but not in a team's own workspace.
        steps.TryOut(account, {}, engine, administrator, workspace["id"], tmp_path).configure(None)
        for name, stays in (("shop", True), (steps.NAME, False)):
            found = [Workspace(name, {}, workspace["id"], sample_workspace())]
            install._restore_sample_control(SimpleNamespace(workspaces=found, settings=settings, administrator=lambda: administrator))
            assert controls.is_relaxed(sample_workspace()) == stays


def test_only_the_rights_for_the_sample_run_are_deleted(tmp_path: pathlib.Path, capsys: pytest.CaptureFixture[str]) -> None:
    principals = [{"id": "administrator", "namespace": steps.NAME}, {"id": "ana", "namespace": "platform"}]
    deleted: list[tuple[str, ...]] = []

    def lines(*arguments: str) -> list[dict[str, Any]]:
        deleted.append(arguments)
        return [{}] if arguments[0] == "grant" else []  # the principal has other grants

    administrator: Any = SimpleNamespace(ask=lambda *_: {"documents": principals}, lines=lines)
    steps.TryOut(Account(SimpleNamespace(region_name=REGION), 0), {}, {}, administrator, "ws-0123456789abcdef", tmp_path).withdraw()
    assert deleted == [("grant", "delete", "try-out", "--yes"), ("principal", "delete", "administrator", "--yes")]
    said = capsys.readouterr().out
    assert "plangate principal delete administrator" in said and "plangate grant delete" not in said


@pytest.mark.parametrize(("bot", "grants", "suffice"), [
    (False, [{"workspaces": ["*"], "actions": steps.ACTIONS}], True),
    (False, [{"workspaces": ["ws-0123456789abcdef"], "actions": steps.ACTIONS[:2]}, {"namespaces": [steps.NAME], "actions": steps.ACTIONS[2:]}], True),
    (False, [{"workspaces": ["*"], "actions": steps.ACTIONS[1:]}], False),
    (False, [{"workspaces": ["ws-fedcba9876543210"], "actions": steps.ACTIONS}], False),
    (True, [{"workspaces": ["*"], "actions": steps.ACTIONS}], False)])
def test_nobody_gets_a_right_if_those_of_the_caller_suffice(tmp_path: pathlib.Path, bot: bool, grants: list[dict[str, Any]], suffice: bool) -> None:
    answers = {"whoami": {"bot": bot, "grants": grants}, "principal": {"documents": []}}
    administrator = mock.Mock(arn="assumed-role/administrator/session", **{"ask.side_effect": lambda kind, *_, **__: answers[kind]})
    one = steps.TryOut(mock.Mock(), {}, {}, administrator, "ws-0123456789abcdef", tmp_path)
    with mock.patch.object(one, "put") as put:
        one.permit()
    assert put.called != suffice
    assert one.player is (administrator.of_deployer() if suffice else administrator)


@pytest.mark.parametrize(("answer", "advice"), [
    ({"change": "chg-1"}, "plangate config accept chg-1"), ({"error": {"reason": "distinct-approver-required"}}, "Sign in as a person"),
    ({"error": {"reason": "forbidden"}}, None)])
def test_a_sample_run_that_needs_a_second_person_does_not_stop_the_installation(
        tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str], answer: dict[str, Any], advice: str | None) -> None:
    def ask(_: str, verb: str, *__: str, **___: Any) -> None:
        if verb == "put":
            raise CommandFailed("refused", json.dumps(answer))

    one = steps.TryOut(None, {}, {}, SimpleNamespace(ask=ask), "ws-0123456789abcdef", tmp_path)
    monkeypatch.setattr(install, "try_out", lambda *_, **__: one.put("grant", steps.NAME, {}))
    due = {install.SAMPLE: True}
    installation = SimpleNamespace(account=None, settings=Settings(REGION, "plangate", {}, {}, {}, {}), release=None, journal=SimpleNamespace(write=due.update))
    with contextlib.nullcontext() if advice else pytest.raises(CommandFailed):
        install._sample_run(installation, SimpleNamespace(yes=True))
    assert due == {install.SAMPLE: None if advice else True}
    assert advice is None or advice in capsys.readouterr().out


@pytest.mark.parametrize(("reason", "cause", "part"), [
    ("plan-task-failed", "CannotPullContainerError: pull image manifest has been retried 1 time(s): plangate-runner:1: not found", "image"),
    ("plan-task-failed", "CannotPullContainerError: ref pull has been retried 5 time(s): dial tcp 3.121.0.1:443: i/o timeout", "network"),
    ("plan-task-failed", "ResourceInitializationError: unable to pull secrets or registry auth: There is a connection issue", "network"),
    ("plan-task-failed", "ECS was unable to assume the role 'arn:aws:iam::111122223333:role/x' that was provided for this task.", "roles"),
    ("plan-task-failed", "User: x is not authorized to perform: iam:PassRole on resource: y", "roles"),
    ("plan-task-failed", "Capacity is unavailable at this time.", "Fargate"),
    ("plan-task-failed", "OutOfMemoryError: Container killed due to memory usage", "runner"),
    ("secret-unavailable", "", "keys"),
    ("order-invalid", "", "keys"),
    ("gate-error", "", "run"),
])
def test_a_failed_run_names_the_part_that_is_at_fault(reason: str, cause: str, part: str) -> None:
    fault = diagnosis.find({"id": "run-1", "status": "failed", "failure": {"reason": reason, "detail": cause}}, [])
    assert fault.part == part and reason in fault.what and fault.advice
    assert cause in fault.what
