"""The set-up installs an engine only if it has the pinned digest."""

import hashlib
import json
import os
import shutil
import subprocess
import zipfile

import pytest

from local import deploy, tools
from local.stack import ROOT

TOFU = """#!/bin/sh\n[ "$2" = -json ] && echo '{"terraform_version": "1.11.5"}' || echo 'OpenTofu v1.11.5'\n"""


def script(path, text):
    path.write_text(f"#!/bin/sh\nPATH={os.defpath}\n{text}\n")
    path.chmod(0o755)


@pytest.fixture(autouse=True)
def machine(tmp_path, monkeypatch):
    """A machine without an engine and without micromamba."""
    monkeypatch.setattr(tools, "ENGINE", tmp_path / "tools/bin/tofu")
    monkeypatch.setattr(tools, "MIRROR", tmp_path / "tools/mirror")
    monkeypatch.setattr(tools, "RELEASE", tmp_path.as_uri())
    monkeypatch.setattr(tools.platform, "machine", lambda: "x86_64")
    (tmp_path / "make").symlink_to(shutil.which("make"))
    monkeypatch.setenv("PATH", str(tmp_path))
    monkeypatch.delenv("PLANGATE_ENGINE", raising=False)


@pytest.fixture(params=["release", "micromamba", "conda"])
def download(request, tmp_path, monkeypatch):
    """The file that is downloaded, with its digest pinned."""
    path = tmp_path / "download"
    if request.param == "release":
        with zipfile.ZipFile(path, "w") as archive:
            archive.writestr("tofu", TOFU)
        monkeypatch.setitem(tools.ARCHIVES, "x86_64", (path.name, hashlib.sha256(path.read_bytes()).hexdigest()))
    else:
        path.write_text(TOFU)
        script(tmp_path / request.param, f'while [ "$1" != --prefix ]; do shift; done; install -D {path} "$2/bin/tofu"')
        monkeypatch.setattr(tools, "BUILD", ("build", hashlib.sha256(path.read_bytes()).hexdigest()))
    return path


def test_the_engine_is_downloaded_once_and_then_found(download):
    tools.install_engine()
    download.unlink()
    tools.install_engine()
    assert deploy.find_engine().path == str(tools.ENGINE)


def test_a_download_with_another_digest_leaves_nothing(download, tmp_path):
    download.write_bytes(download.read_bytes() + b"\n")
    with pytest.raises(tools.ToolError, match="has the SHA-256 .* is pinned"):
        tools.install_engine()
    assert list((tmp_path / "tools").iterdir()) == []


def test_make_uses_the_installed_engine_only_on_a_machine_without_one(tmp_path):
    def path():
        command = ["make", "--silent", "--eval", "path: ; @echo $$PATH", "path"]
        return subprocess.run(command, cwd=ROOT, env={"PATH": str(tmp_path)}, capture_output=True, text=True, check=True).stdout.strip()

    assert path() == f"{tmp_path}:{tools.FOLDER}/bin"
    script(tmp_path / "terraform", "")
    assert path() == str(tmp_path)


def test_without_conda_forge_the_engine_fills_the_mirror_with_the_pinned_versions(tmp_path, monkeypatch):
    script(tmp_path / "engine", '[ "$2 $3" = "providers mirror" ] && cp "${1#-chdir=}/main.tf.json" "$4"')
    monkeypatch.setenv("PLANGATE_ENGINE", "engine")
    tools.install_providers()
    required = json.loads((tools.MIRROR / "main.tf.json").read_text())["terraform"]["required_providers"]
    assert required["aws"] == {"source": "hashicorp/aws", "version": tools.PROVIDERS["aws"][0]}


@pytest.mark.parametrize("installer", ["micromamba", "conda"])
def test_mdbook_comes_from_either_installer_of_conda_forge(installer, tmp_path, monkeypatch):
    monkeypatch.setattr(tools, "MDBOOK", tmp_path / "tools/mdbook/mdbook")
    monkeypatch.setattr(tools, "MDBOOK_BUILD", ("1", "build", hashlib.sha256(b"mdbook\n").hexdigest()))
    with pytest.raises(tools.ToolError, match="needs micromamba or conda"):
        tools.install_mdbook()
    script(tmp_path / installer, 'while [ "$1" != --prefix ]; do shift; done; mkdir -p "$2/bin"; echo mdbook >"$2/bin/mdbook"')
    tools.install_mdbook()
    assert tools.MDBOOK.read_text() == "mdbook\n"
