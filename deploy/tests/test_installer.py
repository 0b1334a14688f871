"""The package with the command `plangate-install`. test_make_install.py installs with it."""

import ast
import importlib.metadata
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tarfile
import zipfile
from unittest import mock

import pytest

import installer
from deploy import DeployError, changes, citations, command, dist, errors, gate, wheel
from deploy.account import say
from deploy.in_flight import InFlight
from deploy.install import steps
from deploy.install.answers import Answers
from deploy.places import ROOT
from deploy.settings import Settings


@pytest.fixture
def packed(tmp_path):
    return tmp_path / wheel.build_wheel(str(tmp_path))


def test_it_requires_exactly_the_libraries_that_it_imports(packed):
    imported = set()
    with zipfile.ZipFile(packed) as archive:
        for name in archive.namelist():
            for node in ast.walk(ast.parse(archive.read(name))) if name.endswith(".py") else ():
                if isinstance(node, ast.Import):
                    imported |= {each.name.partition(".")[0] for each in node.names}
                elif isinstance(node, ast.ImportFrom) and not node.level:
                    imported.add(node.module.partition(".")[0])
        metadata = archive.read(f"{wheel.NAME}-{wheel.version()}.dist-info/METADATA").decode()
    known = importlib.metadata.packages_distributions()
    libraries = {known[name][0].lower() for name in imported - sys.stdlib_module_names - {"ci"}}
    assert libraries == set(re.findall(r"Requires-Dist: (\w+)", metadata))


def test_a_git_url_gives_the_file_of_the_release(packed, tmp_path):
    clone = tmp_path / "clone"
    shutil.copytree(ROOT / "deploy", clone / "deploy", ignore=shutil.ignore_patterns("__pycache__"))
    shutil.copytree(ROOT / "docs", clone / "docs")
    for name in ("pyproject.toml", "Cargo.toml", "LICENSE", "ci/install.py", "ci/propose.py", "local/requirements.txt", *wheel.NAMED_IN_PAGES):
        (clone / name).parent.mkdir(exist_ok=True, parents=True)
        shutil.copy(ROOT / name, clone / name)
    subprocess.run("git init -q && git add -A && git -c user.name=a -c user.email=a@example.com commit -qm all", shell=True, cwd=clone, check=True)
    subprocess.run([*installer.PIP, "wheel", "--no-deps", "--no-index", "--wheel-dir", tmp_path / "built", f"git+{clone.as_uri()}"], check=True)
    assert (tmp_path / "built" / packed.name).read_bytes() == packed.read_bytes()


@pytest.mark.slow
def test_the_installed_wheel_tells_its_version_without_settings_or_credentials(packed, tmp_path):
    program = installer.installed(packed, tmp_path / "installer")
    assert subprocess.check_output([program, "--version"], cwd=tmp_path, text=True).split() == ["plangate-install", wheel.version()]


@pytest.mark.slow
def test_without_a_checkout_an_error_leads_to_the_page_that_it_cites(packed, tmp_path):
    program = installer.installed(packed, tmp_path / "installer")
    said = subprocess.run([program, "try-out"], cwd=tmp_path, capture_output=True, text=True).stderr
    cited, file = re.fullmatch(r"error: .*\((docs/\S+\.md)\S*\)\nthe documentation page mentioned above is at (.+)\n", said).groups()
    assert file.startswith(str(tmp_path)) and pathlib.Path(file).read_text() == (ROOT / cited).read_text()


@pytest.mark.parametrize(("note", "hint"), [
    ("see docs/guides/slack.md#cards-and-buttons.", f"the documentation page mentioned above is at {ROOT}/docs/guides/slack.md\n"), ("done", ""),
    ("see docs/guides/approving.md and docs/guides/people.md", f"the documentation pages mentioned above are in {ROOT}\n")])
def test_a_command_that_succeeds_ends_with_the_page_of_its_note(note, hint, capsys):
    citations.forget()  # what other tests have said
    errors.reported(lambda: say(note))
    assert capsys.readouterr().err == hint


@pytest.mark.parametrize("ends", ["question", "step"])
def test_an_error_does_not_lead_to_the_page_of_an_earlier_question_or_step(ends, tmp_path):
    def install():
        say("see docs/guides/console.md")
        Answers(tmp_path / "s").ask("Console", "no", "") if ends == "question" else steps.step("engines")
        raise DeployError("the engine does not start")

    with mock.patch("builtins.input", return_value="no"), pytest.raises(SystemExit, match="^error: the engine does not start$"):
        errors.reported(install)


@pytest.mark.parametrize("is_cached", [True, False])
@pytest.mark.slow
def test_the_command_and_its_files_survive_a_cleaned_cache(packed, tmp_path, is_cached):
    program = installer.installed(packed, tmp_path / "uv/environment")
    # uv marks its cache, and also each environment.
    (tmp_path / ("uv" if is_cached else "uv/environment") / "CACHEDIR.TAG").touch()

    def shell(line):
        return subprocess.run(["sh", "-c", line], cwd=tmp_path, env={"PATH": os.defpath, "HOME": str(tmp_path)}, check=True, stdout=subprocess.PIPE).stdout

    write = "from deploy.install import environment; environment.write('r', dict.fromkeys(('ApiUrl', 'GateName', 'ArchiveBucket'), 'x'))"
    shell(f'{program.with_name("python")} -c "{write}"')
    assert len(list(tmp_path.glob(".local/share/plangate-install/*/installer"))) == is_cached, "a lasting installation stays the one that upgrades reach"
    if is_cached:
        shutil.rmtree(tmp_path / "uv")
    assert b"remove-workspace" in shell(". ./plangate.env; plangate-install --help")
    named = {name for page in (ROOT / "docs").rglob("*.md") for name in re.findall(r"\$PLANGATE_FILES/([\w./-]+)", page.read_text())}
    assert "examples/shop" in named
    shell(f'. ./plangate.env; cd "$PLANGATE_FILES" && ls {" ".join(named)}')


def test_the_release_has_the_site_as_an_archive_without_dates(tmp_path):
    (site := tmp_path / "site/docs").mkdir(parents=True)
    (site / "a.html").write_text("page")
    first = dist.add_manual(site.parent, tmp_path).read_bytes()
    os.utime(site / "a.html", (1, 1))
    packed = dist.add_manual(site.parent, tmp_path)
    with tarfile.open(packed) as archive:
        assert archive.extractfile(f"plangate-{wheel.version()}-manual/docs/a.html").read() == b"page"
    assert packed.read_bytes() == first


def test_a_release_needs_an_installer_that_is_not_older(monkeypatch):
    monkeypatch.setattr(wheel, "version", lambda: "0.9.1")
    dist.require_known("0.9.1")
    dist.require_known("0.3.0")
    with pytest.raises(DeployError, match="Run the installer of release"):
        dist.require_known("0.10.0")


@pytest.mark.parametrize("step", command.STEPS)
def test_each_step_takes_the_settings_as_an_option(step, monkeypatch, tmp_path):
    arguments = {"secret": ["shop", "a"], "remove-workspace": ["shop"]}.get(step, [])
    monkeypatch.setattr("sys.argv", ["plangate-install", step, "--settings", str(tmp_path / "other.json"), *arguments])
    with pytest.raises(SystemExit, match="other.json cannot be read"):
        command.main()


@pytest.mark.parametrize(("retire", "before", "allowed", "mentions"), [(False, "runner:1", "runner:1", 1), (True, "runner:1", "", 0), (False, "", "", 1)])
def test_earlier_runners_stay_allowed_unless_they_are_retired(retire, before, allowed, mentions, monkeypatch, capsys):
    flying = mock.Mock(InFlight, runs=["run-1"], **{"task_definitions.return_value": {"runner:1"}, "loses.return_value": []})
    monkeypatch.setattr(gate.Deployment, "upload", lambda _: 0)
    monkeypatch.setattr(gate.Deployment, "in_flight", lambda *_: flying)
    monkeypatch.setattr(gate.Deployment, "parameters", lambda _, found, earlier: {"EarlierTaskDefinitions": ",".join(earlier)})
    monkeypatch.setattr(changes, "describe", lambda *_: {"Outputs": [{"OutputKey": "TaskDefinition", "OutputValue": "runner:2"}],
                                                         "Parameters": [{"ParameterKey": "EarlierTaskDefinitions", "ParameterValue": before}]})
    monkeypatch.setattr(changes, "make", lambda _, stack, url, parameters, *__: mock.MagicMock(parameters=parameters))
    one = steps.Installation(mock.Mock(), Settings("eu-central-1", "gate", {}, {}, {}, {}), mock.MagicMock(), [], None, None, retire_runners=retire)
    for _ in ("preview", "update"):
        assert one.change_set({}).parameters["EarlierTaskDefinitions"] == allowed
    assert capsys.readouterr().out.count("run-1") == mentions, "a run that continues is named once"
