"""On Linux, rules are never evaluated without their memory limit. tests/smoke.py evaluates them on macOS, which has no such limit."""

import subprocess

from local.deploy import binary
from tests.smoke import PLAN

# Starts a command for which setting the resource limit RESOURCE fails.
REFUSER = """
#include <errno.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <stddef.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>
#define UNLESS(field, value, skip) BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, field)), BPF_JUMP(BPF_JMP | BPF_JEQ, value, 0, skip)
int main(int argc, char **argv) {
    struct sock_filter filter[] = {
        UNLESS(nr, SYS_prlimit64, 3), UNLESS(args[1], RESOURCE, 1), BPF_STMT(BPF_RET, SECCOMP_RET_ERRNO | EINVAL), BPF_STMT(BPF_RET, SECCOMP_RET_ALLOW)};
    struct sock_fprog program = {sizeof filter / sizeof *filter, filter};
    return prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) || prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program) || execv(argv[1], argv + 1);
}
"""


def test_rules_are_evaluated_only_if_their_memory_can_be_limited(tmp_path):
    def evaluate_without(resource):
        subprocess.run(["cc", f"-DRESOURCE={resource}", "-x", "c", "-", "-o", tmp_path / "refuser"], input=REFUSER, text=True, check=True)
        return subprocess.run([tmp_path / "refuser", binary("plangate", "dev"), "reviewer", "try", PLAN, "--set", "everyday"], capture_output=True, text=True)

    ordinary, refused = evaluate_without("RLIMIT_MSGQUEUE"), evaluate_without("RLIMIT_AS")
    assert ordinary.stdout.startswith("escalate") and "No rule accepts" in ordinary.stdout, ordinary
    assert refused.returncode != 0 and "too much memory" in refused.stderr, refused
