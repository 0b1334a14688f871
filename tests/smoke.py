"""Starts the CLI and `plangate-review` from the files of a release, on this machine. It needs only Python's own library.

    python3 -m tests.smoke target/dist
"""

import pathlib
import subprocess
import sys
import tempfile

from ci import install

PLAN = pathlib.Path(__file__).resolve().parents[1] / "examples/second-policy/plan.json"


def check(files: pathlib.Path) -> None:
    """Fails unless both binaries work. The rule set is evaluated in a process with limits, which differ between Linux and macOS."""
    release = install.Published.release(files.resolve().as_uri())
    with tempfile.TemporaryDirectory() as folder:
        cli, review = (install.write_program(pathlib.Path(folder, name), install.command_line(release, name)) for name in ("plangate", "plangate-review"))
        subprocess.run([cli, "--version"], check=True)
        subprocess.run([cli, "conformance"], check=True)
        # Both exit with 3 if the plan requires manual approval.
        _expect("No rule accepts the whole change", cli, "reviewer", "try", PLAN, "--set", "everyday")
        _expect("aws_s3_bucket_policy.tls", review, PLAN)


def _expect(text: str, *command: str | pathlib.Path) -> None:
    done = subprocess.run(command, stdout=subprocess.PIPE, text=True, check=False)
    if done.returncode not in (0, 3) or text not in done.stdout:
        raise SystemExit(f"error: `{text}` was expected: {done}")


if __name__ == "__main__":
    check(pathlib.Path(sys.argv[1]))
