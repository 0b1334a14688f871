"""The runner, a function and the tools image for ARM, under qemu-user: `make test-arm`. Only the optimization differs from a release."""

import shutil
import subprocess

import pytest

from deploy import elf, package
from deploy.container import tools
from deploy.release import ROOT
from test_built_release import check_function, check_runner, root  # noqa: F401

TARGET, QEMU = "aarch64-unknown-linux-gnu", "qemu-aarch64-static"


@pytest.fixture(scope="module")
def built():
    return package.build(ROOT, TARGET, package.TARGET_DIR, "test-arm", ["plangate-runner", "plangate-fn-project"], optimized=False)


def add_qemu(folder):
    shutil.copy(shutil.which(QEMU) or pytest.fail(f"{QEMU} is missing: apt-get install qemu-user-static"), folder)
    return f"/{QEMU}"


@pytest.mark.parametrize(("binary", "name", "check"), [
    ("plangate-runner", "plangate-runner", check_runner), ("plangate-fn-project", "bootstrap", check_function)])
def test_a_binary_is_static_and_reaches_aws_by_dns_and_tls_from_an_empty_root(built, root, binary, name, check):  # noqa: F811
    program = elf.read(shutil.copy(built / binary, root / name))
    assert (program.architecture, program.static) == ("arm64", True)
    check(root, add_qemu(root))


def test_the_programs_of_the_tools_image_start(tmp_path):
    subprocess.run(["tar", "-xz", "--no-same-owner", "-C", tmp_path], input=tools.layer("arm64"), check=True)
    # git and the AWS CLI need /dev/null and /dev/urandom.
    script = 'mount --rbind /dev "$0/dev" && exec /usr/sbin/chroot "$0" "$@"'
    start = ["unshare", "--map-root-user", "--net", "--mount", "sh", "-c", script, tmp_path, add_qemu(tmp_path)]
    for program, printed in {"/bin/bash": "aarch64", "/usr/bin/git": "git version", "/usr/bin/jq": "jq-"}.items():
        assert printed in subprocess.check_output([*start, program, "--version"], text=True)
    # The AWS CLI takes minutes to start under qemu, so only its compiled library is loaded.
    subprocess.run([*start, "/usr/bin/python3", "-c", "import _awscrt"], check=True)
