"""Reviews the plans of a pipeline, writes the job summary, and keeps one comment up to date. It needs only Python's standard library.

    PLANGATE_PLANS           plan files, plan JSON, directories or patterns, separated by spaces or line breaks
    PLANGATE_FOLDER          the directory that all paths are relative to
    PLANGATE_FAIL_ON, PLANGATE_POLICY, PLANGATE_CONFIGURATION, PLANGATE_ALLOW_UNKNOWN (true)     the flags of `plangate review`
    PLANGATE_SARIF           a file to write SARIF to

PLANGATE_CLI and PLANGATE_COMMENT* are as in propose.py. The exit code is that of `plangate review`.
"""

import contextlib
import glob
import hashlib
import os
import pathlib
import secrets
import shutil
import subprocess
import sys
from collections.abc import Iterator

import propose  # type: ignore[import-not-found]

FLAGS = {"PLANGATE_FAIL_ON": "--fail-on", "PLANGATE_POLICY": "--policy", "PLANGATE_CONFIGURATION": "--configuration"}
NO_REVIEW = "### plangate review: failed\n\nNothing was reviewed. The job's log has the error.\n"


def expand_paths(text: str) -> list[str]:
    """A pattern without a match stays, so that the review reports it."""
    lines = filter(None, map(str.strip, text.splitlines()))
    patterns = [pattern for line in lines for pattern in ([line] if os.path.exists(line) or glob.glob(line, recursive=True) else line.split())]
    return [path for pattern in patterns for path in (not os.path.exists(pattern) and sorted(glob.glob(pattern, recursive=True))) or [pattern]]


def find_command() -> list[str]:
    name = os.environ.get("PLANGATE_CLI") or "plangate"
    binary = (name == "plangate" and shutil.which("plangate-review")) or shutil.which(name)
    if not binary:
        raise propose.Failure(f"{name} was not found; install plangate-review in an earlier step, or set `release` (PLANGATE_RELEASE) to the URL of a release")

    command = [os.path.abspath(binary)] + ([] if os.path.basename(binary).startswith("plangate-review") else ["review"])
    command += [f"{flag}={value}" for variable, flag in FLAGS.items() if (value := os.environ.get(variable, "").strip())]
    return command + (["--allow-unknown"] if os.environ.get("PLANGATE_ALLOW_UNKNOWN", "").lower() == "true" else [])


def review(command: list[str], *flags: str) -> subprocess.CompletedProcess[str]:
    # The engine starts the providers that the pull request has chosen.
    environment = {name: value for name, value in os.environ.items() if name not in propose.OWN_TOKENS}
    arguments = [*command, *flags, "--", *expand_paths(propose.need("PLANGATE_PLANS"))]
    return subprocess.run(arguments, env=environment, stdin=subprocess.DEVNULL, capture_output=True, encoding="utf-8", check=False)


@contextlib.contextmanager
def without_workflow_commands() -> Iterator[None]:
    """GitHub would execute a line of a plan that starts with `::`."""
    token = None if os.environ.get("GITLAB_CI") else secrets.token_hex(16)
    if token:
        print(f"::stop-commands::{token}")
    yield
    if token:
        print(f"::{token}::")


def marker() -> str:
    """Each job and set of plans has its own comment. It must not start like the comment of a run, which would replace it."""
    names = ("GITHUB_WORKFLOW", "GITHUB_JOB", "CI_JOB_NAME", "PLANGATE_FOLDER", "PLANGATE_PLANS")
    key = hashlib.sha256(repr([os.environ.get(name) for name in names]).encode()).hexdigest()
    return f"<!-- review by plangate: {key[:16]} -->"


def run() -> int:
    job = propose.GitLab() if os.environ.get("GITLAB_CI") else propose.GitHub()
    command = find_command()
    os.chdir(os.environ.get("PLANGATE_FOLDER") or ".")

    result = review(command, "--markdown")
    markdown = result.stdout or NO_REVIEW
    summary = os.environ.get("GITHUB_STEP_SUMMARY")
    if summary:
        with open(summary, "a", encoding="utf-8") as file:
            file.write(markdown)

    with without_workflow_commands():
        if not summary or "left out to fit a comment" in markdown:
            print(review(command).stdout, end="")
        print(result.stderr, end="")

    if job.token and propose.comments(job):
        propose.put_up(job, f"{marker()}\n{markdown}")
    if (sarif := os.environ.get("PLANGATE_SARIF")) and result.stdout:
        pathlib.Path(sarif).write_text(review(command, "--sarif").stdout, encoding="utf-8")
    return result.returncode


if __name__ == "__main__":
    try:
        sys.exit(run())
    except (propose.Failure, OSError) as error:
        sys.exit(f"plangate: {error}")
