"""The programs that ship, as `make dist` has built them. `make test-release` runs these tests."""

import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import zipfile

import pytest
from elftools.elf.elffile import ELFFile

import company
import empty_root
import installer
import served
from clone import Clone
from deploy import dist, image, package
from deploy.release import ROOT, Release
from local.console_visit import Visit
from local.deploy import binary
from local.slack import Slack
from local.stack import ACCOUNT, REGION, Stack
from tests import smoke
from tests.corpus import table

ADDRESS = f"https://aws.{empty_root.DOMAIN}"
CREDENTIALS = {"AWS_REGION": REGION, "AWS_ACCESS_KEY_ID": "ASIAEXAMPLE", "AWS_SECRET_ACCESS_KEY": "none", "AWS_SESSION_TOKEN": "none"}


@pytest.fixture
def release():
    return Release.load(package.OUT)


@pytest.fixture
def root(tmp_path):
    """A root whose only certificate authority has signed the certificate of the server."""
    company.make_certificates(tmp_path, f"DNS:aws.{empty_root.DOMAIN}")
    root = tmp_path / "root"
    for folder in ("proc", "etc/ssl/certs", "work"):
        (root / folder).mkdir(parents=True)
    shutil.copy(tmp_path / "authority.pem", root / "etc/ssl/certs/ca-certificates.crt")
    (root / "etc/resolv.conf").write_text("nameserver 127.0.0.1\n")
    return root


def first_connection(root, variables, *command):
    own = ["unshare", "--map-root-user", "--net", "--mount", "--pid", "--fork", "--kill-child"]
    printed = subprocess.check_output([*own, sys.executable, empty_root.__file__, root, json.dumps(CREDENTIALS | variables), *command], timeout=60)
    assert printed, "the program ended without a connection"
    connection = json.loads(printed)
    assert connection["name"] == f"aws.{empty_root.DOMAIN}"
    return connection


def test_the_manual_is_among_the_files_and_in_the_command_line(release):
    assert f"  plangate-{package.version()}-manual.tar.gz\n" in (dist.OUT / "SHA256SUMS").read_text()
    program = release.folder / "plangate"
    assert json.loads(subprocess.check_output([program, "docs", "slack", "--json"]))["page"] == "docs/guides/slack.md"
    assert f"{ROOT}/cli".encode() not in program.read_bytes(), "the program would read its pages from this checkout"


def test_the_released_binary_passes_the_vectors(release):
    result = subprocess.run([release.folder / "plangate", "conformance"], capture_output=True, text=True)
    assert result.returncode == 0, result.stdout + result.stderr
    assert str(len(list(ROOT.glob("vectors/*/*/case.json")))) in result.stdout


def test_the_released_binary_reaches_the_goals_of_the_corpus(release, monkeypatch):
    monkeypatch.setenv("PLANGATE_PROGRAMS", str(release.folder))
    assert table.main() == 0


def test_no_released_binary_contains_the_fault_switch(release):
    switch = b"PLANGATE_TEST_FAULTS"
    assert switch in binary("plangate-runner", "dev").read_bytes()
    binaries = {name: (release.folder / name).read_bytes() for name in ("plangate", "plangate-runner")}
    for path in release.folder.glob("*.zip"):
        with zipfile.ZipFile(path) as archive:
            binaries[path.name] = archive.read("bootstrap")
    assert len(binaries) == len(package.programs())
    assert [name for name, content in binaries.items() if switch in content] == []


def test_every_program_is_static(release):
    assert {program["static"] for program in release.manifest["programs"].values()} == {True}
    assert release.manifest["libc"] in (release.folder / "NOTICE").read_text()


def test_every_program_is_stripped_and_loads_at_a_random_address_with_read_only_relocations(release):
    for name in [*package.programs(), "plangate-review"]:
        with ELFFile.load_from_path(package.TARGET_DIR / release.manifest["target"] / "release" / name) as file:
            protected, = file.iter_segments("PT_GNU_RELRO")
            assert {protected.section_in_segment(each) for each in file.iter_sections() if each.name.startswith(".got")} == {True}, name
            assert (file["e_type"], file.has_section(".symtab")) == ("ET_DYN", False), name


def test_the_runner_reaches_aws_by_dns_and_tls_from_an_empty_root(release, root):
    shutil.copy(release.folder / "plangate-runner", root)
    check_runner(root)


def check_runner(root, *emulator):
    outputs = {"ExchangeBucket": "exchange", "DocumentKeyArn": f"arn:aws:kms:{REGION}:{ACCOUNT}:key/1"}
    engines = [{"name": "opentofu", "version": "1.11.5", "path": "/tofu", "sha256": "0" * 64}]
    public_key = subprocess.check_output(["openssl", "pkey", "-in", root.parent / "server.key", "-pubout"], text=True)
    keys = [{"key_id": f"arn:aws:kms:{REGION}:{ACCOUNT}:key/2", "public_key_pem": public_key, "state": "accepted"}]
    (root / "runner.json").write_text(json.dumps(image.configuration(outputs, REGION, engines, keys, endpoint_url=ADDRESS, work_root="/work")))
    task = {"PLANGATE_WORKSPACE": f"ws-{1:016}", "PLANGATE_RUN": f"run-{1:026}", "PLANGATE_PHASE": "plan"}
    assert "AWS4-HMAC-SHA256" in first_connection(root, task, *emulator, "/plangate-runner")["request"]


def test_a_function_reaches_aws_by_dns_and_tls_from_an_empty_root(release, root):
    with zipfile.ZipFile(release.folder / "project.zip") as archive:
        pathlib.Path(archive.extract("bootstrap", root)).chmod(0o755)
    check_function(root)


def check_function(root, *emulator):
    variables = {"AWS_LAMBDA_RUNTIME_API": empty_root.RUNTIME_API, "AWS_LAMBDA_FUNCTION_NAME": "project", "AWS_LAMBDA_FUNCTION_MEMORY_SIZE": "128",
                 "AWS_LAMBDA_FUNCTION_VERSION": "1", "AWS_ENDPOINT_URL": ADDRESS, "PLANGATE_TABLE": "table", "PLANGATE_AUDIT_TABLE": "audit",
                 "PLANGATE_BUCKET": "exchange"}
    assert "DynamoDB_20120810" in first_connection(root, variables, *emulator, "/bootstrap")["request"]


def test_the_command_line_resolves_a_name_and_checks_the_certificate_in_an_empty_root(release, root, capfd):
    shutil.copy(release.folder / "plangate", root)
    assert "GET /v1/workspaces" in first_connection(root, {"PLANGATE_API": ADDRESS}, "/plangate", "workspace", "list")["request"]
    (root / "etc/ssl/certs/ca-certificates.crt").unlink()
    assert first_connection(root, {"PLANGATE_API": ADDRESS}, "/plangate", "workspace", "list")["request"] is None
    assert "certificate is from an unknown authority" in capfd.readouterr().err


def test_the_smoke_test_of_the_release_workflow_passes():
    smoke.check(dist.OUT)


@pytest.fixture
def without_rust(tmp_path):
    """Runs a command in the checkout, on a machine without compilers and without a build."""
    for name in ("cargo", "rustc", "cc"):
        (tmp_path / name).write_text("#!/bin/sh\nexit 1\n")
        (tmp_path / name).chmod(0o755)
    variables = {name: value for name, value in os.environ.items() if not name.startswith("MAKE")} | {
        "PATH": f"{tmp_path}:{os.environ['PATH']}", "CARGO_TARGET_DIR": str(tmp_path), "PLANGATE_STACK": f"released-{os.getpid()}"}
    return lambda command: subprocess.run(["bash", "-ec", command], cwd=ROOT, env=variables, stdout=subprocess.PIPE, text=True, check=True).stdout


@pytest.mark.stack
def test_the_demo_of_a_release_needs_no_rust(without_rust):
    assert "All checks have passed." in without_rust(f"make demo RELEASE={dist.OUT}")


@pytest.mark.stack
def test_the_sandbox_of_a_release_needs_no_rust_and_keeps_its_binaries(release, without_rust):
    printed = without_rust(f"""trap 'make down' EXIT; make up RELEASE={dist.OUT}; make workspace NAME=network
        eval "$(make -s as-alice)"; plangate --version; plangate propose examples/shop --workspace shop --watch || test $? = 8""")
    assert release.manifest["revision"][:8] in printed


@pytest.mark.stack
@pytest.mark.parametrize("source", ["files of make dist", "git URL and checkout"])
def test_four_commands_lead_from_an_empty_folder_to_a_change_approved_in_slack(release, tmp_path, source):
    with Stack.start(f"release-{os.getpid()}") as stack, served.serve(tmp_path / "served") as url, Slack() as slack:
        clone = Clone(stack, tmp_path, url)
        shutil.copytree(dist.OUT, clone.served / "built")
        program, address = clone.leave("built"), f"{url}/built"
        if source == "git URL and checkout":
            program, address = installer.installed(f"git+file://{ROOT}", tmp_path / "from-git"), ROOT
            homes = {name: os.environ.get(name, str(pathlib.Path.home() / folder)) for name, folder in (("CARGO_HOME", ".cargo"), ("RUSTUP_HOME", ".rustup"))}
            clone.variables.update(homes, PATH=os.environ["PATH"], PLANGATE_REVISION=release.manifest["revision"])
        clone.variables.update(SLACK_API_URL=slack.api)
        clone.types(f"{program} --pause 0.2 --release {address}", [
            ("AWS region", ""), ("trial or production", ""), ("Engine", f"{clone.engine.name} {clone.engine.version}"), ("first workspace", ""),
            ("IAM policy for", ""), ("Where do people approve", ""), ("Slack channel", ""), ("the administrators", "alice bob"),
            ("address of alice", "alice@example.com"),
            ("address of bob", "bob@example.com"), ("Apply these changes?", "yes"), ("Signing Secret", slack.secret), ("OAuth Token", slack.token)])
        gate = clone.stacks()["plangatetrial"]
        assert gate["CodePrefix"] == release.prefix
        clone.types(f"{program} secret shop database_password", [("Value of", "open-sesame-42")])
        proposed = clone.types(f". ./plangate.env; plangate propose {ROOT / 'examples/shop'} --workspace shop --watch", expect=8)
        run = re.search("run-[0-9a-z]{26}", proposed)[0]
        # The example does not fit on a card.
        visit = Visit(slack.review_link(gate["ApiUrl"], slack.about(run), slack.user("bob")))
        visit.press("Open the plan")
        slack.decide(gate["ApiUrl"], slack.user("bob"))
        assert clone.plangate(f"watch {run}")["run"]["status"] == "applied"
