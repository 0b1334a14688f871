"""What the installer can refuse, it refuses before it asks, builds or creates."""

import shutil
from unittest import mock

import pytest

import linked
from ci.install import architecture
from deploy import DeployError, package
from deploy.install import __main__ as command
from deploy.install import steps
from deploy.release import Release
from deploy.settings import parse, parser_for_make

ENGINE = {"name": "opentofu", "version": "1.11.5"}


@pytest.fixture
def begin(tmp_path, monkeypatch):
    """Begins an installation from a checkout in an empty account, with a build that only writes a runner."""
    def build(out, target, root):
        assert root == checkout
        shutil.copy(linked.with_loader(tmp_path), tmp_path / "plangate-runner")
        shutil.copy(linked.static(tmp_path), tmp_path / "plangate")
        (tmp_path / "manifest.json").touch()
        return Release(tmp_path, {"architecture": architecture(), "version": "0.8.0"})

    def run(image=None, **more):
        engine = {**ENGINE, "file": linked.static(tmp_path)}
        settings = parse({"region": "eu-central-1", "stack": "gate", "parameters": {}, "image": {"engines": [engine], **(image or {})}, **more})
        return steps._begin(mock.MagicMock(), settings, steps.Options(tmp_path / "deploy.json", str(checkout), True, False))

    checkout = tmp_path / "checkout"
    (checkout / "infra").mkdir(parents=True)
    shutil.copy(package.ROOT / "infra/gate.yaml", checkout / "infra")
    shutil.copy(package.ROOT / "Cargo.toml", checkout)
    monkeypatch.setattr(steps, "administrator", mock.Mock(**{"arn.return_value": "role"}))
    monkeypatch.setattr(steps, "Journal", lambda *_: mock.Mock(entries={}))
    monkeypatch.setattr(steps.changes, "describe", lambda *_: None)
    monkeypatch.setattr(steps.checks, "require", mock.Mock())
    monkeypatch.setattr(steps.dist, "require", mock.Mock())
    monkeypatch.setattr(steps.dist, "PROGRAM", tmp_path / "bin/plangate")
    monkeypatch.setattr(steps.engines.engine_check, "check", lambda *_: 1)
    monkeypatch.setattr(package, "make", mock.Mock(side_effect=build))
    return run


@pytest.mark.parametrize(("settings", "reason"), [
    ({"image": {"engines": [{**ENGINE, "file": "/missing"}]}}, "does not exist"),
    ({"image": {"programs": [{"path": "/bin/sh", "file": __file__, "sha256": "0" * 64}]}}, "differs from the `sha256` of /bin/sh"),
    ({"workspaces": {"shop": {"engine": {**ENGINE, "version": "1.12.0"}, "policy": "default"}}}, "Fix the problems above in")])
def test_wrong_settings_are_refused_before_the_build(begin, settings, reason):
    with pytest.raises(DeployError, match=reason):
        begin(**settings)
    package.make.assert_not_called()


def test_a_checkout_gives_the_templates_and_its_runner_is_checked_before_anything_is_created(begin, tmp_path):
    with pytest.raises(DeployError, match="plangate-runner needs .*`image.base`"):
        begin()
    assert steps.checks.require.call_args.args[2] == tmp_path / "checkout/infra/gate.yaml"
    assert begin({"base": f"registry.invalid/base@sha256:{'0' * 64}"}).settings.release == str(tmp_path / "checkout")


def test_missing_rust_is_named_before_the_first_question(tmp_path, monkeypatch):
    monkeypatch.setenv("PATH", str(tmp_path))
    monkeypatch.setattr("sys.argv", ["install", str(tmp_path / "deploy.json")])
    monkeypatch.setattr(command, "WORK", tmp_path)
    monkeypatch.setattr(command.report, "PATH", tmp_path / "report.json")
    with pytest.raises(DeployError, match="needs Linux and Rust"):
        command.main(parser_for_make("deploy.install"))
