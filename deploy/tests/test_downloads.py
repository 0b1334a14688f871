"""Engines and releases are verified before anything uses them: by `make install`, the GitHub action and the GitLab job."""

import json
import os
import platform
import re
import shutil
import subprocess
import sys

import pytest
import yaml

import served
from ci import install
from deploy import DeployError, command_line, dist, package
from deploy.container import engines
from deploy.release import ROOT, SCHEMA, Release, digest

pytestmark = pytest.mark.skipif(not all(map(shutil.which, ("gpg", "gpgv", "curl"))), reason="needs gpg, gpgv and curl")
ENGINE = b"#!/bin/sh\necho the engine\n"
ACTIONLINT = shutil.which("actionlint") or shutil.which(ROOT / "target/tools/actionlint/bin/actionlint")
VERSION = re.search(r'^version = "(.*)"', (ROOT / "Cargo.toml").read_text(), re.MULTILINE)[1]
PLACE = f"org/plangate/releases/download/v{VERSION}"


@pytest.fixture
def url(tmp_path, monkeypatch):
    """Serves OpenTofu, and a release whose command lines tell their system and their engine."""
    monkeypatch.setattr(engines, "FOLDER", tmp_path / "engines")
    monkeypatch.setattr(command_line, "documentation", lambda *_: {})
    (folder := tmp_path / PLACE).mkdir(parents=True)
    for system in ("unknown-linux-musl", "apple-darwin"):
        program = install.write_program(tmp_path / "plangate", f'#!/bin/sh\necho {system} with $("$PLANGATE_ENGINE") >{tmp_path}/started\nexit 3\n'.encode())
        command_line.pack(program, f"plangate-{VERSION}-{package.HOST}-{system}", folder)
    (tmp_path / "built").mkdir()
    (tmp_path / "built/manifest.json").write_text(json.dumps({"schema": SCHEMA, "files": {}, "version": VERSION, "architecture": install.architecture()}))
    dist.add(Release.load(tmp_path / "built"), folder)
    dist.finish(folder)
    with served.serve(tmp_path) as address:
        monkeypatch.setenv("PLANGATE_ENGINE_MIRROR", address)
        monkeypatch.setenv("PLANGATE_ENGINE_SIGNER", served.engine(tmp_path, "opentofu", "1.11.5", ENGINE))
        yield address


@pytest.mark.parametrize(("changed", "reason"), [("*_SHA256SUMS", "not signed"), ("*.zip", "has the SHA-256"), (None, "not signed by the key E3E6")])
def test_an_engine_that_its_maker_has_not_signed_is_refused(url, tmp_path, monkeypatch, changed, reason):
    if changed:
        path, = tmp_path.glob(changed)
        path.write_bytes(path.read_bytes() + b"\n")
    else:
        monkeypatch.delenv("PLANGATE_ENGINE_SIGNER")
    with pytest.raises(install.DownloadError, match=reason):
        engines.provide([{"name": "opentofu", "version": "1.11.5"}], install.architecture())


def test_a_host_that_refuses_python_serves_the_download(tmp_path):
    class Picky(served.Files):
        def do_GET(self):
            return super().do_GET() if "plangate" in self.headers["User-Agent"] else self.send_error(403)

    (tmp_path / "key").write_text("the key")
    with served.serve(tmp_path, Picky) as address:
        assert install.fetch(f"{address}/key") == b"the key"


def test_a_file_replaces_a_key_that_cannot_be_downloaded_but_not_its_fingerprint(url, tmp_path, monkeypatch):
    def download():
        return install.engine("opentofu", "1.11.5", "linux", install.architecture())

    saved = (tmp_path / "opentofu.asc").rename(tmp_path / "saved.asc")
    with pytest.raises(install.DownloadError, match="set PLANGATE_ENGINE_KEY to the file"):
        download()
    monkeypatch.setenv("PLANGATE_ENGINE_KEY", str(tmp_path / "mistyped.asc"))
    with pytest.raises(install.DownloadError, match="PLANGATE_ENGINE_KEY cannot be read"):
        download()
    monkeypatch.setenv("PLANGATE_ENGINE_KEY", str(saved))
    assert download() == ENGINE
    monkeypatch.delenv("PLANGATE_ENGINE_SIGNER")
    with pytest.raises(install.DownloadError, match="not signed by the key E3E6"):
        download()


@pytest.mark.parametrize("local", [False, True])
def test_an_engine_with_another_digest_than_its_pin_is_never_started(url, tmp_path, local):
    engine = {"name": "opentofu", "version": "1.11.5", "sha256": "0" * 64, **({"file": str(tmp_path / "plangate")} if local else {})}
    with pytest.raises(DeployError, match="differs from the `sha256` of opentofu 1.11.5"):
        engines.provide([engine], install.architecture())
    assert not (tmp_path / "started").exists()


def test_a_mac_gets_its_own_command_line_and_starts_no_linux_program(url, tmp_path, monkeypatch):
    monkeypatch.setattr(platform, "system", lambda: "Darwin")
    monkeypatch.setattr(package, "OUT", tmp_path / "package")
    monkeypatch.setattr(dist, "PROGRAM", tmp_path / "bin/plangate")
    release, pinned = dist.take(f"{url}/{PLACE}", install.architecture())
    assert "apple-darwin" in dist.program(release).read_text() and pinned.endswith(digest(tmp_path / PLACE / "SHA256SUMS"))
    settings = [{"name": "opentofu", "version": "1.11.5"}]
    provided, = engines.provide(settings, install.architecture())  # it would fail the checks of an engine
    assert settings == [{"name": "opentofu", "version": "1.11.5", "sha256": digest(provided["file"])}]


@pytest.mark.parametrize("forge", ["github", "gitlab"])
@pytest.mark.parametrize("replaced", [None, "SHA256SUMS", "*-linux-musl.tar.gz"])
def test_a_job_installs_the_pinned_programs(url, tmp_path, forge, replaced):
    variables = {name: os.environ[name] for name in ("PLANGATE_ENGINE_MIRROR", "PLANGATE_ENGINE_SIGNER")} | {
        "PATH": f"{os.path.dirname(sys.executable)}:{os.defpath}", "PLANGATE_API": url, "PLANGATE_ROLE": "role", "AWS_REGION": "eu-central-1",
        "PLANGATE_ENGINE_VERSION": "opentofu 1.11.5", "PLANGATE_RELEASE": install.Published.release(f"{url}/{PLACE}").pinned}
    if forge == "github":
        script, = (step["run"] for step in yaml.safe_load((ROOT / "action.yml").read_text())["runs"]["steps"] if step.get("id") == "propose")
        (tmp_path / "event").write_text('{"value": "token"}')
        variables |= {"GITHUB_ACTION_PATH": str(ROOT), "GITHUB_SERVER_URL": url, "GITHUB_API_URL": url, "PLANGATE_ACTION_REPOSITORY": "org/plangate",
                      "GITHUB_REPOSITORY": "org/shop", "GITHUB_EVENT_PATH": str(tmp_path / "event"), "ACTIONS_ID_TOKEN_REQUEST_URL": f"{url}/event?a=1",
                      "ACTIONS_ID_TOKEN_REQUEST_TOKEN": "t", **({} if replaced else {"PLANGATE_RELEASE": ""})}
    else:
        script, = yaml.safe_load((ROOT / "ci/gitlab.yml").read_text())[".plangate"]["script"]
        variables |= {"GITLAB_CI": "true", "CI_API_V4_URL": url, "CI_PROJECT_ID": "1", "PLANGATE_ID_TOKEN": "token", "TMPDIR": str(tmp_path)}
    if replaced:
        path, = (tmp_path / PLACE).glob(replaced)
        path.write_bytes(path.read_bytes() + b"\n")
    done = subprocess.run(["sh", "-ec", script], env=variables, cwd=tmp_path, capture_output=True, text=True)
    assert done.returncode == (1 if replaced else 3) and "Traceback" not in done.stderr, done.stderr
    assert [each.read_text() for each in tmp_path.glob("started")] == ([] if replaced else ["unknown-linux-musl with the engine\n"])


@pytest.mark.skipif(not ACTIONLINT, reason="needs actionlint, which .ci/install installs")
def test_actionlint_accepts_our_workflows_and_the_documented_one(tmp_path):
    guide = (ROOT / "docs/reference/custom-ci-jobs.md").read_text()
    (tmp_path / "documented.yml").write_text(re.search(r"## Write a GitHub job\n.*?```yaml\n(.*?)```", guide, re.DOTALL)[1])
    recipes = "".join((ROOT / page).read_text() for page in ("docs/guides/review-on-github.md", "docs/reference/review-recipes.md"))
    for number, workflow in enumerate(re.findall(r"```yaml\n(on:.*?)```", recipes, re.DOTALL)):
        (tmp_path / f"review-{number}.yml").write_text(workflow)
    done = subprocess.run([ACTIONLINT, *tmp_path.glob("*.yml"), *(ROOT / ".github/workflows").iterdir()], capture_output=True, text=True)
    assert done.returncode == 0, done.stdout + done.stderr


@pytest.mark.parametrize("arguments", [[], ["--help"], ["--version"]])
def test_without_a_command_the_script_prints_its_usage(arguments):
    done = subprocess.run([sys.executable, install.__file__, *arguments], env={}, capture_output=True, text=True, check=False)
    assert done.returncode == 1 and done.stderr.startswith(install.__doc__)
