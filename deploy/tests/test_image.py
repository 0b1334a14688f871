"""The runner's image: what it is laid out of, what is refused, and, where there is something to build it with, that it starts."""

import datetime
import json
import os
import shutil
import subprocess
import zoneinfo

import pytest

import linked
from deploy import DeployError, elf, image, package, settings as deploy_settings
from deploy.release import ROOT, digest
from local.deploy import find_engine
from local.stack import ACCOUNT, REGION

OUTPUTS = {"ExchangeBucket": "plangate-exchange", "DocumentKeyArn": f"arn:aws:kms:{REGION}:{ACCOUNT}:key/1", "OrderKeyArn": f"arn:aws:kms:{REGION}:{ACCOUNT}:key/2"}
KEYS = [{"key_id": OUTPUTS["OrderKeyArn"], "public_key_pem": image.pem(b"a key"), "state": "accepted"}]
ARCHITECTURE = package.ARCHITECTURES[package.HOST]


def engine(**other):
    found = find_engine()
    return {"name": found.name, "version": found.version, "file": found.path, "sha256": found.sha256, **other}


def static(folder):
    file = linked.static(folder)
    return {"file": file, "sha256": digest(file)}


def lay_out(context, runner=None, programs=(), **other):
    certificates = context.parent / "certificates.pem"
    certificates.write_text("-----BEGIN CERTIFICATE-----\n")
    program = static(context.parent)
    return image.lay_out(context, runner or program["file"], ARCHITECTURE, [engine(**program | other)], certificates,
                         lambda engines, programs: image.configuration(OUTPUTS, REGION, engines, KEYS, {"plan_seconds": 600}, programs=programs), programs)


def test_an_image_holds_the_runner_its_settings_the_engines_and_nothing_to_break_in_with(tmp_path):
    told, root = lay_out(tmp_path / "context"), tmp_path / "context/rootfs"
    one = engine(**static(tmp_path))
    assert told == f"{one['name']}:{one['version']}:{one['sha256']}"
    settings = json.loads((root / "plangate/runner.json").read_text())
    assert (settings["exchange_bucket"], settings["order_keys"], settings["endpoint_url"], settings["limits"]["plan_seconds"]) == ("plangate-exchange", KEYS, None, 600)
    carried, = settings["engines"]
    assert digest(root / carried["path"][1:]) == carried["sha256"] == one["sha256"]
    files = {str(path.relative_to(root)) for path in root.rglob("*") if path.is_file() and "zoneinfo" not in path.parts}
    assert files == {"plangate/runner", "plangate/runner.json", carried["path"][1:], "etc/ssl/certs/ca-certificates.crt", "etc/passwd", "etc/group", "var/lib/plangate/.keep"}
    assert all(not path.stat().st_mode & 0o022 for path in root.rglob("*")), "only root could write it"
    assert {str(path.relative_to(root)) for path in root.rglob("*") if path.is_file() and path.stat().st_mode & 0o111} == {"plangate/runner", carried["path"][1:]}


def test_an_image_has_the_time_zones_of_this_machine_or_says_that_there_are_none(tmp_path, monkeypatch, capsys):
    lay_out(tmp_path / "context")
    with open(tmp_path / "context/rootfs/usr/share/zoneinfo/Europe/Berlin", "rb") as file:
        assert datetime.datetime(2025, 7, 1, tzinfo=zoneinfo.ZoneInfo.from_file(file)).tzname() == "CEST"
    assert "tzdata" not in str(capsys.readouterr())
    monkeypatch.setattr(zoneinfo, "TZPATH", ())
    lay_out(tmp_path / "context")
    assert "apt-get install tzdata" in str(capsys.readouterr())


def test_an_image_carries_the_programs_of_the_settings(tmp_path):
    file = linked.static(tmp_path)
    shell = {"path": "/bin/sh", "file": file, "sha256": digest(file)}
    lay_out(tmp_path / "context", programs=[shell])
    root = tmp_path / "context/rootfs"
    assert digest(root / "bin/sh") == digest(file) and (root / "bin/sh").stat().st_mode & 0o777 == 0o755
    assert json.loads((root / "plangate/runner.json").read_text())["programs"] == [{"path": "/bin/sh", "sha256": digest(file)}]
    for other, reason in [({"sha256": "0" * 64}, "differs from the `sha256` of /bin/sh"), ({"file": shutil.which("true"), "sha256": digest(shutil.which("true"))}, "static")]:
        with pytest.raises(DeployError, match=reason):
            lay_out(tmp_path / "context", programs=[shell | other])


@pytest.mark.parametrize(("other", "reason"), [
    ({"sha256": "0" * 64}, "differs from the `sha256` of"), ({"file": shutil.which("true"), "sha256": digest(shutil.which("true"))}, "needs shared libraries.*libc"),
], ids=["another-engine", "libraries"])
def test_an_engine_that_is_another_or_could_not_start_in_the_image_is_refused(tmp_path, other, reason):
    with pytest.raises(DeployError, match=reason):
        lay_out(tmp_path / "context", **other)


def test_an_engine_that_needs_a_loader_asks_for_it_and_gets_it_from_the_settings(tmp_path):
    file = linked.with_loader(tmp_path)
    with pytest.raises(DeployError, match=f'needs a dynamic loader.*`image.programs`: {{"path": "{linked.LOADER}"'):
        lay_out(tmp_path / "context", file=file, sha256=digest(file))
    told = json.loads((ROOT / "deploy/example.json").read_text())
    told["image"]["programs"] = [{"path": linked.LOADER, **static(tmp_path)}]
    lay_out(tmp_path / "context", programs=deploy_settings.parse(told).image["programs"], file=file, sha256=digest(file))
    assert os.access(tmp_path / "context/rootfs" / linked.LOADER[1:], os.X_OK)


def test_the_engine_of_this_machine_starts_among_the_files_of_the_image_alone(tmp_path):
    own = engine()
    with open(own["file"], "rb") as file:
        if file.read(2) == b"#!" or (needs := elf.read(own["file"])).libraries:
            pytest.skip("this machine's engine is a script or needs libraries, so no image takes it")
    loaders = [{"path": needs.loader, "file": needs.loader, "sha256": digest(needs.loader)}] if needs.loader else []
    lay_out(tmp_path / "context", programs=loaders, **own)
    if os.geteuid() != 0:
        pytest.skip("only root can change the root folder")
    root = tmp_path / "context/rootfs"
    carried, = json.loads((root / "plangate/runner.json").read_text())["engines"]
    assert own["version"] in subprocess.check_output(["env", "CHECKPOINT_DISABLE=1", "chroot", root, carried["path"], "version"], text=True)


def test_a_runner_that_needs_libraries_is_refused_with_what_to_do(tmp_path):
    with pytest.raises(DeployError, match="needs shared libraries.*build a static release"):
        lay_out(tmp_path / "context", runner=shutil.which("true"))
