"""`image.tools`: its pins, its downloads and its layer. test_containers.py starts the real programs."""

import io
import re
import subprocess
import tarfile
import zipfile

import pytest

import served
from deploy import DeployError, wheel
from deploy.container import tools
from deploy.release import digest
from deploy.settings import parse

PATH = "pool/hello_1_amd64.deb"


@pytest.fixture
def published(tmp_path, monkeypatch):
    """A pinned package that dpkg has built, which only the second server still has."""
    files = {"DEBIAN/control": "Package: hello\nVersion: 1\nArchitecture: amd64\nMaintainer: a\nDescription: a\n", "DEBIAN/postinst": "#!/bin/sh\n",
             "usr/bin/hello": "program", "usr/share/doc/hello/copyright": "licence", "usr/share/man/hello.1": "page"}
    for name, text in files.items():
        (path := tmp_path / "source" / name).parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        path.chmod(0o4777 if name == "usr/bin/hello" else 0o755)
    (tmp_path / "source/usr/bin/hi").hardlink_to(tmp_path / "source/usr/bin/hello")
    (package := tmp_path / "served/debian/then" / PATH).parent.mkdir(parents=True)
    subprocess.run(["dpkg-deb", "-Zxz", "--build", tmp_path / "source", package], check=True, capture_output=True)
    (tmp_path / "lock").write_text(f"# pins\n{digest(package)} debian {PATH} then\n{'0' * 64} debian pool/hello_1_arm64.deb then\n")
    with served.serve(tmp_path / "served") as url:
        monkeypatch.setattr(tools, "LOCK", tmp_path / "lock")
        monkeypatch.setattr(tools, "FOLDER", tmp_path / "downloads")
        monkeypatch.setattr(tools, "SERVERS", (url + "/{archive}/{path}", url + "/{archive}/{time}/{path}"))
        yield package


def test_the_layer_has_programs_licences_and_versions_and_nothing_setuid(published):
    with tarfile.open(fileobj=io.BytesIO(tools.layer("amd64"))) as layer:
        files = {entry.name: layer.extractfile(entry).read() for entry in layer if entry.isfile() or entry.islnk()}
        assert {(entry.uid, entry.mode & ~0o755) for entry in layer} == {(0, 0)}
    assert b"Package: hello\nVersion: 1\n" in files.pop("var/lib/dpkg/status")
    assert files == {"usr/bin/hello": b"program", "usr/bin/hi": b"program", "usr/share/doc/hello/copyright": b"licence"}


def test_the_same_pins_give_the_same_layer_and_other_pins_are_never_served_from_the_cache(published):
    def after_editing_the_lock():
        tools.LOCK.write_text(f"# edited\n{tools.LOCK.read_text()}")
        return tools.layer("amd64")

    first = tools.layer("amd64")
    tools.packages("amd64")[0].file.write_text("a damaged download")
    assert after_editing_the_lock() == first
    pinned = digest(published)
    published.unlink()
    assert after_editing_the_lock() == first
    tools.LOCK.write_text(tools.LOCK.read_text().replace(pinned, "1" * 64))
    with pytest.raises(DeployError, match="could not be downloaded"):
        tools.layer("amd64")


def test_a_package_that_differs_from_its_pin_is_refused(published):
    published.write_bytes(published.read_bytes() + b"\n")
    with pytest.raises(DeployError, match="has the SHA-256"):
        tools.layer("amd64")
    assert not list(tools.FOLDER.iterdir())


def test_both_architectures_have_the_same_packages_once():
    names = [[each.path.rpartition("/")[2].partition("_")[0] for each in tools.packages(architecture)] for architecture in ("amd64", "arm64")]
    assert names[0] == names[1] and len(set(names[0])) == len(names[0])
    assert {"awscli", "bash", "git", "jq", "python3"} < set(names[0])
    assert all(re.fullmatch("[0-9a-f]{64}", each.sha256) for each in tools.packages("amd64") + tools.packages("arm64")), "it would not be verified"


def test_the_installer_carries_the_pins(tmp_path):
    with zipfile.ZipFile(tmp_path / wheel.build_wheel(str(tmp_path))) as archive:
        assert archive.read("deploy/container/tools.lock") == tools.LOCK.read_bytes()


def test_the_setting_is_off_by_default_and_excludes_what_would_replace_its_files():
    def settings(**image):
        return parse({"region": "eu-central-1", "stack": "gate", "parameters": {}, "image": image})

    program, base = {"file": "kubectl", "sha256": "0" * 64}, f"example.com/base@sha256:{'0' * 64}"
    assert not settings().image_has_libraries and not settings(tools=False).image_has_libraries
    assert settings(tools=False, base=base).image_has_libraries
    assert settings(tools=True, programs=[{"path": "/usr/bin/kubectl", **program}]).image_has_libraries
    for image, reason in (({"tools": "yes"}, "true or false"), ({"tools": True, "base": base}, "remove one of them"),
                          ({"tools": True, "programs": [{"path": "/bin/sh", **program}]}, "`image.tools`, the paths in `image.programs` must be in /usr/bin")):
        with pytest.raises(DeployError, match=reason):
            settings(**image)
