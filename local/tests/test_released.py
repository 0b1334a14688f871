"""The binaries of a release for the sandbox. `make test-release` plays the demo with real ones."""

import subprocess

import pytest

from ci.install import DownloadError, architecture
from deploy import DeployError, dist, package
from deploy.release import Release, digest
from local import released


@pytest.fixture
def publish(tmp_path, monkeypatch):
    """Writes the files of a release in which each binary is the same small program."""
    monkeypatch.setattr(released, "FOLDER", tmp_path / "released")
    monkeypatch.setattr(dist.command_line, "documentation", lambda *_: {})
    subprocess.run(["cc", "-nostdlib", "-static", "-x", "c", "-", "-o", tmp_path / "program"], input=b"void _start(void) {}", check=True)
    for name in package.programs():
        (tmp_path / name).symlink_to("program")

    def write(version):
        (folder := tmp_path / "dist").mkdir()
        dist.add(Release.make(tmp_path / "package", tmp_path, architecture(), {"version": version, "target": "test"}), folder)
        (folder / "SHA256SUMS").write_text("".join(f"{digest(path)}  {path.name}\n" for path in sorted(folder.iterdir())))
        return folder

    return write


def test_each_binary_is_unpacked_once(publish, tmp_path):
    files = publish(package.version())
    folder = released.unpack(str(files))
    assert {path.name: digest(path) for path in folder.iterdir()} == dict.fromkeys(package.programs(), digest(tmp_path / "program"))
    next(files.glob("*-aws-*")).unlink()
    assert released.unpack(files.as_uri()) == folder


def test_a_release_of_another_version_is_refused(publish):
    with pytest.raises(DeployError, match="git checkout v0.1.0"):
        released.unpack(str(publish("0.1.0")))
    assert not list(released.FOLDER.iterdir())


def test_an_archive_that_differs_from_its_checksum_is_refused(publish):
    archive, = publish(package.version()).glob("*-aws-*")
    archive.write_bytes(archive.read_bytes() + b"\n")
    with pytest.raises(DownloadError, match="has the SHA-256"):
        released.unpack(str(archive.parent))
