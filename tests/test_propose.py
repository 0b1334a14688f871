"""ci/propose.py and `plangate ci propose`. A program takes the place of every other command, and answers what a test needs."""

import json
import os
import pathlib
import subprocess
import sys

import pytest

from e2e.pipelines import BOT, Forge
from local.deploy import binary

ROOT = pathlib.Path(__file__).resolve().parents[1]
RUN = "run-01arz3ndektsv4rrffq69g5fav"
MARKER = "<!-- plangate ws-1 -->"

# It writes down its arguments and environment. The run has the next of the statuses each time. The file `repository` has its answer about a
# whole repository, with the exit code.
PROGRAM = f"""#!{sys.executable}
import json, os, pathlib, sys
here = pathlib.Path(__file__).parent
if sys.argv[1] in ("--version", "ci"):
    os.execv(here / "real", sys.argv)
with open(here / "calls", "a") as calls:
    calls.write(json.dumps([sys.argv[1:], dict(os.environ)]) + "\\n")
if "--markdown" in sys.argv:
    print("{MARKER}\\nthe change")
    sys.exit()
if "--plan-json" in sys.argv:
    print(json.dumps({{"plan of": sys.argv[-1]}}))
    sys.exit((here / "no plan").exists())
if "reassemble" in sys.argv:
    code, answer = json.loads((here / "variant").read_text())
    print(json.dumps(answer))
    sys.exit(code)
if "env" in sys.argv:
    print((here / "public").read_text())
    sys.exit()
if "repo" in sys.argv:
    code, answer = json.loads((here / "repository").read_text())
    print(json.dumps(answer) if answer else "")
    sys.exit(code)
code, status, *rest = json.loads((here / "statuses").read_text())
(here / "statuses").write_text(json.dumps(rest))
print(json.dumps({{"run": {{"id": "{RUN}", "status": status}}}}))
sys.exit(code)
"""


class Job:
    """A job of GitHub Actions for a pull request."""

    def __init__(self, folder: pathlib.Path, forge: Forge) -> None:
        self.folder, self.forge = folder, forge
        (folder / "plangate").write_text(PROGRAM)
        (folder / "plangate").chmod(0o755)
        (folder / "real").symlink_to(binary("plangate", "dev"))
        (folder / "event.json").write_text(json.dumps({"pull_request": {"number": 12}}))

    def run(self, *statuses: tuple[int, str], **environment: str) -> tuple[int, str]:
        """Runs the script. `statuses` are the program's next answers, each with its exit code. Returns (exit code, log)."""
        (self.folder / "statuses").write_text(json.dumps([part for status in statuses for part in status]))
        for name in ("calls", "outputs"):
            (self.folder / name).write_text("")
        given = {
            "PATH": os.environ["PATH"], "PLANGATE_CLI": str(self.folder / "plangate"), "PLANGATE_API": "https://gate.example", "PLANGATE_WORKSPACE": "shop",
            "PLANGATE_FOLDER": ".", "PLANGATE_ROLE": "arn:aws:iam::111122223333:role/propose", "PLANGATE_COMMENT_TOKEN": self.forge.comment_token,
            "GITHUB_API_URL": self.forge.address, "GITHUB_REPOSITORY": "acme/shop", "GITHUB_EVENT_PATH": str(self.folder / "event.json"),
            "GITHUB_OUTPUT": str(self.folder / "outputs"), "ACTIONS_ID_TOKEN_REQUEST_URL": f"{self.forge.address}/identity?v=1",
            "ACTIONS_ID_TOKEN_REQUEST_TOKEN": self.forge.request_token, **environment}
        done = subprocess.run([sys.executable, str(ROOT / "ci/propose.py")], env=given, capture_output=True, text=True, timeout=60)
        return done.returncode, done.stdout + done.stderr

    @property
    def calls(self) -> list[tuple[list[str], dict[str, str]]]:
        """The arguments and the environment of each call of the program."""
        return [tuple(json.loads(line)) for line in (self.folder / "calls").read_text().splitlines()]

    @property
    def commands(self) -> list[str]:
        return [next(word for word in arguments if not word.startswith("-")) for arguments, _ in self.calls]

    @property
    def outputs(self) -> dict[str, str]:
        return dict(line.split("=", 1) for line in (self.folder / "outputs").read_text().splitlines())


@pytest.fixture
def job(tmp_path):
    with Forge("repo:acme@1234/shop@5678:pull_request") as forge:
        yield Job(tmp_path, forge)


def test_a_job_does_not_wait_behind_another_run(job):
    code, said = job.run((8, "queued"), PLANGATE_MODE="applicable")
    assert (code, job.outputs) == (0, {"run": RUN, "status": "queued"}), said
    assert job.commands == ["propose", "show"] and "--until-queued" in job.calls[0][0]


def test_an_applicable_run_is_followed_until_it_waits_for_approval(job):
    code, said = job.run((8, "awaiting_approval"), PLANGATE_MODE="applicable")
    assert (code, job.outputs["status"]) == (0, "awaiting_approval"), said
    # The token that was fetched first may have expired since.
    assert len(job.forge.audiences) == 2
    code, said = job.run((3, "proposed"), PLANGATE_MODE="applicable")
    assert (code, job.outputs, job.commands) == (3, {}, ["propose"]), said


def test_the_program_gets_what_private_modules_need_and_no_other_secret(job):
    needed = {"TF_TOKEN_registry_example": "t", "TF_CLI_CONFIG_FILE": "/rc", "GIT_SSH_COMMAND": "ssh -i key", "SSH_AUTH_SOCK": "/agent",
              "https_proxy": "http://proxy.example", "NO_PROXY": "gate.example"}
    code, said = job.run((0, "planned"), GITHUB_TOKEN="secret", TF_VAR_password="secret", AWS_SESSION_TOKEN="secret", **needed)
    assert code == 0, said
    for _, environment in job.calls:
        assert needed.items() <= environment.items()
        assert not {"secret", job.forge.comment_token, job.forge.request_token} & set(environment.values())


def test_the_program_gets_public_variables_and_the_names_of_all_others(job):
    (job.folder / "plangate.yaml").write_text("")
    (job.folder / "public").write_text(json.dumps({"public_env": ["STAGE", "EMPTY", "UNSET", "CLONE_URL", "AWS_ROLE_ARN"]}))
    passed = {"STAGE": "production", "EMPTY": "", "TF_CLI_ARGS_plan": "-var a=1", "PLANGATE_TERRAGRUNT": "/tg", "PLANGATE_PROVIDER_MIRROR": "/mirror"}
    others = {"TF_VAR_replicas": "3", "TG_SOURCE": "../x", "CLONE_URL": f"https://x:{job.forge.comment_token}@forge.example"}
    code, said = job.run((0, "planned"), PLANGATE_FOLDER=str(job.folder / "app"), AWS_ROLE_ARN="other", TF_CLI_ARGS="", **passed, **others)
    assert (code, job.commands) == (0, ["repo", "propose", "show"]), said
    assert "CLONE_URL is listed in `public_env`, but is not passed to plangate" in said
    assert "STAGE" not in job.calls[0][1]
    environment = job.calls[1][1]
    withheld = set(environment["PLANGATE_WITHHELD_ENV"].split())
    assert passed.items() <= environment.items() and environment["AWS_ROLE_ARN"].endswith(":role/propose")
    assert set(others) <= withheld and not withheld & {*passed, "PATH", "UNSET", "TF_CLI_ARGS"}


def test_a_comment_is_repeated_when_a_limit_allows_it(job):
    job.forge.refusals = [(403, {"Retry-After": "0"}), (429, {"Retry-After": "0"})]
    code, said = job.run((0, "planned"))
    assert (code, "::warning" in said) == (0, False), said
    assert [(each["user"]["login"], each["body"]) for each in job.forge.comments] == [(BOT, f"{MARKER}\nthe change\n")]


@pytest.mark.parametrize("refusal", [
    (403, {}), (500, {}), (403, {"Retry-After": "3600"}), (403, {"X-RateLimit-Remaining": "0", "X-RateLimit-Reset": "9999999999"})])
def test_a_refused_comment_is_a_warning_and_the_job_ends_as_its_run(job, refusal):
    for code, status in ((0, "planned"), (4, "failed")):
        job.forge.refusals, job.forge.calls = [refusal], []
        found, said = job.run((code, status))
        assert (found, job.outputs["status"]) == (code, status), said
        assert f"::warning title=plangate::the comment was not posted: POST {job.forge.address}" in said and f"status {refusal[0]}" in said
        assert (job.forge.refusals, job.forge.comments) == ([], [])


def test_a_missing_token_is_found_before_the_run_is_proposed(job):
    code, said = job.run((0, "planned"), PLANGATE_COMMENT_TOKEN="")
    assert code != 0 and "a protected variable is empty" in said and job.calls == []
    code, said = job.run((0, "planned"), PLANGATE_COMMENT_TOKEN="", PLANGATE_COMMENT="false")
    assert (code, job.outputs["status"]) == (0, "planned"), said


def repository(published: bool = False, **statuses: str) -> dict[str, object]:
    """The answer of `plangate repo plan`."""
    workspaces: list[dict[str, object]] = [{"name": name, "affected": True, "run": RUN, "status": status} for name, status in statuses.items()]
    workspaces.append({"name": "other", "affected": False, "run": None, "status": None})
    return {"published": published, "comment": None if published else f"{MARKER}\nall changes", "workspaces": workspaces}


def plan(job: Job, code: int, answer: dict[str, object] | None, **environment: str) -> tuple[int, str]:
    """Runs the script for a whole repository, with this answer of the program."""
    (job.folder / "repository").write_text(json.dumps([code, answer]))
    return job.run(PLANGATE_WORKSPACE="", **environment)


def test_without_a_workspace_the_whole_repository_is_planned(job):
    code, said = plan(job, 0, repository(production="planned", test="no_changes"), PLANGATE_ON_BEHALF_OF="ana")
    assert code == 0, said
    (arguments, _), = job.calls
    assert arguments == ["--json", "repo", "plan", "--on-behalf-of=ana"]
    runs = {"production": {"run": RUN, "status": "planned"}, "test": {"run": RUN, "status": "no_changes"}}
    assert (job.outputs["run"], job.outputs["status"], json.loads(job.outputs["runs"])) == ("", "planned", runs)
    assert [each["body"] for each in job.forge.comments] == [f"{MARKER}\nall changes"]


@pytest.mark.parametrize(("variables", "plans_once"), [({}, True), ({"PLANGATE_PLAN_JSON": "plans"}, False), ({"PLANGATE_REASSEMBLE": "true"}, False)])
def test_a_job_that_reads_the_plans_of_a_merge_keeps_its_own(job, variables, plans_once):
    code, said = plan(job, 0, repository(published=True), **variables)
    assert (code, "PLANGATE_PLAN_ONCE" in job.calls[0][1]) == (0, plans_once), said


@pytest.mark.parametrize(("status", "overall"), [("awaiting_approval", "planned"), ("proposed", "planned"), ("failed", "failed")])
def test_the_status_of_a_merge_is_that_of_its_plan_also_if_an_apply_makes_it(job, status, overall):
    answer = repository(published=True, production=status)
    answer["workspaces"][0]["kind"] = "applicable"
    plan(job, 0, answer)
    assert job.outputs["status"] == overall


def test_the_comment_is_left_to_plangate_where_it_writes_one(job):
    code, said = plan(job, 4, repository(published=True, production="failed", test="planned"), PLANGATE_COMMENT_TOKEN="")
    assert (code, job.outputs["status"], job.forge.comments) == (4, "failed", []), said
    assert "::warning" not in said


def test_a_refused_command_gives_its_exit_code_and_no_outputs(job):
    for answer in (None, {"error": {"reason": "usage"}}):
        code, said = plan(job, 2, answer)
        assert (code, job.outputs) == (2, {}), said
    code, said = plan(job, 0, None, PLANGATE_MODE="applicable")
    assert code != 0 and "needs PLANGATE_WORKSPACE" in said and job.calls == []


def variant(job: Job, code: int, **answer: object) -> None:
    """Sets the answer of `plangate reassemble`."""
    (job.folder / "variant").write_text(json.dumps([code, answer]))


def test_a_variant_is_suggested_in_a_comment_of_its_own_if_the_workspace_allows_it(job):
    def suggestions() -> list[str]:
        return [each["body"] for each in job.forge.comments if each["body"].startswith("<!-- variants of plangate: shop -->")]

    variant(job, 0, passes=True, runs=["run-2"])
    code, said = job.run((0, "planned"), PLANGATE_REASSEMBLE="true")
    assert (code, suggestions()) == (0, []) and f"a variant of {RUN} can be auto-approved: run-2" in said
    variant(job, 0, passes=True, runs=["run-2"], comment="set this")
    job.run((0, "planned"))
    assert (job.commands, suggestions()) == (["propose", "show"], [])
    job.run((0, "planned"), (4, "failed"), PLANGATE_REASSEMBLE="true")
    assert suggestions() == [], "the variant does not pass any more"
    job.run((0, "planned"), (0, "planned"), PLANGATE_REASSEMBLE="true", PLANGATE_ON_BEHALF_OF="ana")
    assert [job.calls[place][0] for place in (-2, -1)] == [
        ["--json", "reassemble", RUN, "--", "."], ["--json", "propose", "--again", "run-2", "--origin=reassembly", "--watch", "--on-behalf-of=ana"]]
    assert suggestions() == ["<!-- variants of plangate: shop -->\nset this"]
    variant(job, 3, passes=False, runs=[])
    job.run((0, "planned"), PLANGATE_REASSEMBLE="true")
    assert suggestions() == ["<!-- variants of plangate: shop -->\nNo variant is suggested for the newest commit.\n"]


def test_variants_are_searched_for_each_workspace_of_a_repository(job):
    variant(job, 0, passes=True, runs=["run-2"], comment="set this")
    answer = repository(production="planned", test="no_changes")
    answer["workspaces"][0]["folder"] = "environments/production"
    (job.folder / "repository").write_text(json.dumps([0, answer]))
    job.run((0, "planned"), PLANGATE_WORKSPACE="", PLANGATE_REASSEMBLE="true")
    assert job.calls[1][0] == ["--json", "reassemble", RUN, "--", "environments/production"]
    assert len(job.calls) == 3 and [each["body"] for each in job.forge.comments][1:] == ["<!-- variants of plangate: all -->\nset this"]


def test_each_plan_is_written_for_scanners_under_a_name_that_a_pattern_finds(job):
    plans = job.folder / "out" / "plans"
    answer = repository(**{"prod.eu": "planned", "../.hidden": "no_changes", "broken": "failed"})
    code, said = plan(job, 4, answer, PLANGATE_PLAN_JSON=str(plans))
    assert code == 4, said
    assert {file.name: json.loads(file.read_text()) for file in plans.iterdir()} == {"prod.eu.json": {"plan of": RUN}, f"{RUN}.json": {"plan of": RUN}}


def test_a_job_fails_if_scanners_would_miss_a_plan(job):
    (job.folder / "no plan").touch()
    code, said = job.run((0, "queued"), PLANGATE_MODE="applicable", PLANGATE_PLAN_JSON=str(job.folder / "plans"))
    assert code == 1 and "cannot be written for scanners" in said
    assert not (job.folder / "plans").exists()


def test_variables_for_modules_reach_the_program_only_under_their_prefix(job):
    (job.folder / "plangate.yaml").write_text("")
    (job.folder / "public").write_text(json.dumps({"public_env": ["GH_TOKEN", "CLONE_URL"]}))
    tokens = {"GH_TOKEN": "ghs-first-token", "GIT_TOKEN": "second-token"}
    code, said = job.run((0, "planned"), PLANGATE_FOLDER=str(job.folder / "app"), PLANGATE_MODULE_ENV="GH_TOKEN, GIT_TOKEN\nUNSET",
                         CLONE_URL="https://x:ghs-first-token@forge.example", TOFU_CLI_PATH="/opt/tofu", **tokens)
    assert code == 0 and "UNSET is listed in `module-env`, but is not set" in said, said
    environment = job.calls[1][1]
    assert {name: value for name, value in environment.items() if "-token" in value} == {f"PLANGATE_MODULE_ENV_{name}": tokens[name] for name in tokens}
    assert environment["TOFU_CLI_PATH"] == "/opt/tofu"

    code, said = job.run((0, "planned"), PLANGATE_MODULE_ENV="GH_TOKEN=ghs-first-token")
    assert code != 0 and "must list only names" in said and "ghs-first" not in said
