"""Reviews the plans of a pipeline, writes the job summary, and keeps one comment up to date. It needs only Python's standard library.

    PLANGATE_PLANS           plan files, plan JSON, directories or patterns, separated by spaces or line breaks
    PLANGATE_FOLDER          the directory that all paths are relative to
    PLANGATE_FAIL_ON, PLANGATE_POLICY, PLANGATE_CONFIGURATION, PLANGATE_LOG, PLANGATE_ALLOW_UNKNOWN (true)     the flags of `plangate review`
    PLANGATE_PLAN_OUTCOME    how planning ended. After a failure, only the plans of Terragrunt's other units are read
    PLANGATE_NAME, PLANGATE_MATRIX     a name, and the JSON of a matrix leg, that tell this review from others of the same job
    PLANGATE_ACCEPT_FROM_DESCRIPTION   true: lines `plangate accept ID: reason` in the request's description accept findings
    PLANGATE_SARIF           a file to write SARIF to

PLANGATE_CLI and PLANGATE_COMMENT* are as in propose.py. The exit code is that of `plangate review`. On GitHub, the outputs are `verdict` and
`severity`.
"""

import contextlib
import functools
import glob
import hashlib
import json
import os
import pathlib
import re
import secrets
import shutil
import subprocess
import sys
import tempfile
import urllib.parse
from collections.abc import Iterator
from typing import Any

import propose  # type: ignore[import-not-found]

FLAGS = {"PLANGATE_FAIL_ON": "--fail-on", "PLANGATE_POLICY": "--policy", "PLANGATE_CONFIGURATION": "--configuration", "PLANGATE_LOG": "--log"}
NO_REVIEW = "### plangate review: failed\n\nNothing was reviewed. The job's log has the error.\n"
NO_PLAN = "### plangate review: planning failed\n\nNothing was reviewed. The job's log has the error.\n"
INCOMPLETE = 1
# Nobody expects a comment after these events.
EVENTS_WITHOUT_REQUEST = ("", "push", "schedule", "merge_group")
VERDICTS = ("routine", "needs-review", "forbidden")
SEVERITIES = ("critical", "high", "medium", "low")
ACCEPTANCE = re.compile(r" {0,3}(?:[-*+] +)?`?/?plangate\s+accept\s+(?:id\s+)?`?([0-9a-f]{12})`?\s*[:\u2013-]\s*([^\s`].*)", re.IGNORECASE)
# Readers do not see a comment or the definition of a link, and take code and quotations for examples.
NOT_SAID = re.compile(r"""
    (?<!`)<!--.*?(?:-->|\Z)
  | <(pre|code|blockquote)\b.*?(?:</\1>|\Z)
  | ^[-*+\d.\ \t]{0,20}(`{3,}|~{3,}).*?(?:^[\ \t]*\2|\Z)
  | ^\ {0,3}(?:>|\[[^\]\n]{0,999}\]:).*?(?:\n[\ \t]*\n|\Z)
""", re.DOTALL | re.MULTILINE | re.IGNORECASE | re.VERBOSE)
MAX_ACCEPTANCES, MAX_REASON_CHARS = 500, 200
# `plangate review --markdown` leaves room for three of these, in UTF-16.
MAX_LABEL_CHARS = 90


def setting(name: str) -> str:
    return os.environ.get(name, "").strip()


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
    command += [f"{flag}={value}" for variable, flag in FLAGS.items() if (value := setting(variable))]
    return command + (["--allow-unknown"] if setting("PLANGATE_ALLOW_UNKNOWN").lower() == "true" else [])


class Review:
    """One review in all formats. Reading a plan file starts its providers, which costs far more than the review."""

    def __init__(self, command: list[str], plans: list[str]) -> None:
        # The engine starts the providers that the pull request has chosen.
        environment = {name: value for name, value in os.environ.items() if name not in propose.OWN_TOKENS}
        with tempfile.TemporaryDirectory(prefix="plangate-") as folder:
            environment |= {"PLANGATE_REVIEW_NAME": marker(), "PLANGATE_REVIEW_FILES": folder}
            done = subprocess.run([*command, "--markdown", "--", *plans], env=environment, stdin=subprocess.DEVNULL, capture_output=True,
                                  encoding="utf-8", check=False)
            self.files = {path.name: path.read_text(encoding="utf-8") for path in pathlib.Path(folder).iterdir()}
        self.code, self.markdown, self.errors = done.returncode, done.stdout, done.stderr
        # Without its report, the outputs would say that nothing was found.
        if self.markdown and not self.files:
            raise propose.Failure("the reviewing binary has written no report. Use plangate or plangate-review 0.7 or later")

    @functools.cached_property
    def report(self) -> dict[str, Any]:
        """The output of `--json`, or nothing if the review did not start."""
        try:
            return dict(json.loads(self.files.get("review.json", "")))
        except (ValueError, TypeError):
            return {}

    def is_empty(self) -> bool:
        """Whether it has neither changes, errors nor findings."""
        plans = self.report.get("plans")
        return not self.code and bool(plans) and all(plan.get("has_changes") is False and plan["verdict"] == "routine" for plan in plans or [])


@contextlib.contextmanager
def without_workflow_commands() -> Iterator[None]:
    """GitHub would execute a line of a plan that starts with `::`."""
    token = None if os.environ.get("GITLAB_CI") else secrets.token_hex(16)
    if token:
        print(f"::stop-commands::{token}")
    yield
    if token:
        print(f"::{token}::")


def leg() -> str:
    """The values of the job's matrix, such as `env=prod`. GitLab has them in the job's name."""
    try:
        matrix = json.loads(setting("PLANGATE_MATRIX") or "null") or {}
        values = sorted((key, value if isinstance(value, str) else json.dumps(value, sort_keys=True)) for key, value in matrix.items())
    except (ValueError, AttributeError):
        raise propose.Failure("`matrix` (PLANGATE_MATRIX) must be a JSON object, or empty") from None
    return ", ".join(f"{key}={value}" for key, value in values)


def marker() -> str:
    """Each leg of each job has its own comment for each set of plans. It must not start like the comment of a run, which would replace it."""
    names = ("GITHUB_WORKFLOW", "GITHUB_JOB", "CI_JOB_NAME", "PLANGATE_FOLDER", "PLANGATE_PLANS")
    key = hashlib.sha256(repr([*map(os.environ.get, names), setting("PLANGATE_NAME"), leg()]).encode()).hexdigest()
    return f"<!-- review by plangate: {key[:16]} -->"


def code_span(text: str) -> str:
    """In it, a name is no markup and mentions nobody."""
    text = "".join(char if char.isprintable() and char != "`" else "?" for char in text)
    return f"`{text[:MAX_LABEL_CHARS]}{'…' if len(text) > MAX_LABEL_CHARS else ''}`"


def event() -> dict[str, Any]:
    """What has started a job of GitHub Actions."""
    return {} if os.environ.get("GITLAB_CI") else dict(json.loads(pathlib.Path(os.environ["GITHUB_EVENT_PATH"]).read_bytes()))


def find_job() -> Any:
    """The job, with the request to comment on."""
    if os.environ.get("GITLAB_CI"):
        return propose.GitLab()
    job, issue = propose.GitHub(), event().get("issue") or {}
    if job.request is None and issue.get("pull_request") and isinstance(issue.get("number"), int):
        job.request = issue["number"]
    if job.request is None and setting("GITHUB_EVENT_NAME") not in EVENTS_WITHOUT_REQUEST and setting("PLANGATE_COMMENT") != "false":
        job.warn(f"no comment is posted, because the event {setting('GITHUB_EVENT_NAME')} names no pull request. The review is in the job's summary")
    return job


def pull_request(job: Any) -> Any:
    """The pull request on GitHub, as it is now."""
    return propose.ask("GET", f"{job.api}/repos/{job.repository}/pulls/{job.request}", {"Authorization": f"Bearer {job.token}"})


def head_of(job: Any) -> str:
    """The last commit of the request, if that is known."""
    if isinstance(job, propose.GitLab):
        return setting("CI_MERGE_REQUEST_SOURCE_BRANCH_SHA") or setting("CI_COMMIT_SHA")
    with contextlib.suppress(propose.Failure, *propose.ODD):
        return str((event().get("pull_request") or pull_request(job))["head"]["sha"]) if job.request is not None else ""
    return ""


def checked_out() -> list[str]:
    """The commit that was planned, and its parents. Without a checkout, nothing."""
    def git(*arguments: str) -> str:
        return subprocess.check_output(["git", *arguments], cwd=setting("PLANGATE_FOLDER") or ".", stderr=subprocess.DEVNULL, text=True, errors="replace")

    try:
        # A shallow clone hides the parents from other commands.
        headers = git("cat-file", "commit", "HEAD").partition("\n\n")[0]
        return [git("rev-parse", "HEAD").strip(), *re.findall(r"^parent (\w+)$", headers, re.MULTILINE)]
    except (OSError, subprocess.CalledProcessError):
        return []


def commit(job: Any) -> str:
    """Names what was planned. For the merge of a request that is its head, which the author knows."""
    head, planned = head_of(job), checked_out()
    if not planned:
        # After a comment, the job's own commit is that of the default branch, whatever it has planned.
        planned = ["" if "issue" in event() else head or setting("GITHUB_SHA")]
    named = head if head in planned[2:] else planned[0]
    if not re.fullmatch(r"[0-9a-f]{7,64}", named):
        return ""
    return f"commit {named[:12]}" + (", **not the last one of this request**" if head and named != head else "")


def heading(planned: str) -> str:
    """Says what the review is of."""
    job = setting("PLANGATE_NAME") or setting("GITHUB_JOB") or setting("CI_JOB_NAME")
    parts = [f"**{code_span(name)}**" for name in (job, leg()) if name]
    parts += [f"directory {code_span(setting('PLANGATE_FOLDER') or '.')}", *([planned] if planned else [])]
    return " · ".join(parts) + "\n\n"


def acceptances(description: str) -> list[str]:
    """The flags for the findings that a description accepts."""
    lines = NOT_SAID.sub("\n", description.replace("\r\n", "\n")).split("\n")
    reasons = {found[1].lower(): found[2].strip(" `") for found in map(ACCEPTANCE.match, lines) if found}
    printable = {key: "".join(char if char.isprintable() else " " for char in reason[:MAX_REASON_CHARS]) for key, reason in reasons.items()}
    return [f"--accept={key}:{reason}" for key, reason in list(printable.items())[:MAX_ACCEPTANCES]]


def description_of(job: Any) -> str:
    """The current text: the event has the one of its time, even when the job is run again. Without it, nothing is accepted."""
    try:
        if isinstance(job, propose.GitLab):
            url = f"{job.api}/projects/{urllib.parse.quote(job.project, safe='')}/merge_requests/{job.request}"
            return str(propose.ask("GET", url, {"PRIVATE-TOKEN": job.token})["description"] or "")
        return str(pull_request(job)["body"] or "")
    except (propose.Failure, *propose.ODD) as error:
        job.warn(f"no finding is accepted, because the description cannot be read: {error}")
        return ""


def publish(job: Any, markdown: str, anew: bool = True) -> None:
    """Writes the job summary and the comment. Without `anew`, it only replaces a comment. The review counts without a comment too."""
    if summary := os.environ.get("GITHUB_STEP_SUMMARY"):
        with open(summary, "a", encoding="utf-8") as file:
            file.write(markdown)
    if job.token and propose.comments(job):
        try:
            job.comment(f"{marker()}\n{markdown}", marker(), anew)
        except (propose.Failure, *propose.ODD) as error:
            job.warn(f"the comment was not posted: {error}. The token needs the permission to write comments")


def write_outputs(report: dict[str, Any]) -> None:
    """Only fixed words get here, because later steps put outputs into commands."""
    if outputs := os.environ.get("GITHUB_OUTPUT"):
        verdict = report["verdict"] if report.get("verdict") in VERDICTS else "needs-review"
        severity = next((name for name in SEVERITIES if (report.get("severities") or {}).get(name)), "none")
        with open(outputs, "a", encoding="utf-8") as file:
            file.write(f"verdict={verdict}\nseverity={severity}\n")


def report_failed_plan(job: Any, command: list[str], title: str) -> int:
    """Shows the errors of the log, and the Terragrunt units that were planned. If the step was skipped, even the log is from an earlier run."""
    plans = expand_paths(setting("PLANGATE_PLANS")) if setting("PLANGATE_PLAN_OUTCOME") == "failure" else ["-"]
    review = Review(command, plans) if setting("PLANGATE_LOG") else None
    report = review.report if review else {}
    is_explained = report.get("failed_units") or any(diagnostic["severity"] == "error" for diagnostic in report.get("diagnostics", []))
    markdown = review.markdown if review and is_explained else NO_PLAN
    with without_workflow_commands():
        print(markdown, end="")
    publish(job, title + markdown)
    write_outputs(report | {"verdict": None} if is_explained else {})
    return INCOMPLETE


def run() -> int:
    job = find_job()
    command, title = find_command(), heading(commit(job))
    if sarif := setting("PLANGATE_SARIF"):
        pathlib.Path(setting("PLANGATE_FOLDER"), sarif).unlink(missing_ok=True)

    folder = os.environ.get("PLANGATE_FOLDER") or "."
    if not os.path.isdir(folder):
        publish(job, title + NO_REVIEW)
        write_outputs({})
    os.chdir(folder)
    if setting("PLANGATE_PLAN_OUTCOME") not in ("", "success"):
        return report_failed_plan(job, command, title)

    if setting("PLANGATE_ACCEPT_FROM_DESCRIPTION").lower() == "true" and job.request is not None:
        command += acceptances(description_of(job))
    review = Review(command, expand_paths(propose.need("PLANGATE_PLANS")))
    with without_workflow_commands():
        # The comment and the summary can be shortened.
        print(review.files.get("review.txt", ""), end="")
        print(review.errors, end="")

    publish(job, title + (review.markdown or NO_REVIEW), anew=not review.is_empty())
    # The output must not say `routine` beside a comment that says the review has failed.
    write_outputs(review.report | ({"verdict": None} if review.code == INCOMPLETE else {}))
    if sarif and review.markdown:
        pathlib.Path(sarif).write_text(review.files.get("review.sarif", ""), encoding="utf-8")
    return review.code


if __name__ == "__main__":
    try:
        sys.exit(run())
    except (propose.Failure, OSError) as error:
        sys.exit(f"plangate: {error}")
