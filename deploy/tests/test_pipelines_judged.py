"""gitlab-ci-local and zizmor judge the jobs that the installer writes, and those of the manual."""

import json
import re
import subprocess

import pytest
import yaml

from deploy.install import gitlab_pipeline, workflows
from deploy.places import ROOT
from tests.e2e.gitlab_ci import TEAM, merged, write_pipeline
from tests.manual.pages import blocks
from tests.programs import judge

VALUES = {"api": "https://api.example", "role": "arn:aws:iam::111122223333:role/job", "region": "eu-central-1", "engine": "opentofu 1.11.5"}
INCLUDE = {"include": [{"local": workflows.GITLAB_FILE}]}
EVENTS = [{}, {"CI_COMMIT_BRANCH": "main", "CI_DEFAULT_BRANCH": "main"}]


def job_of_the_installer(checkout):
    stage = gitlab_pipeline.read(checkout, workflows.GITLAB_FILE).stage
    return INCLUDE, {workflows.GITLAB_FILE: workflows.job_files("gitlab", VALUES | {"stage": stage}, ["main"], "true\n", "x86_64")[workflows.GITLAB_FILE]}


def from_guide(page, sign):
    """The guide's comment asks for the last stage, and a team keeps its own workflow rules."""
    text, = (block for block in blocks(page, "yaml") if sign in block)
    settings = yaml.safe_load(text.replace("stage: deploy    # the last of your stages", f"stage: {TEAM['stages'][-1]}"))
    return {key: value for key, value in settings.items() if key not in ("include", "workflow")}


JOBS = {
    "installer": job_of_the_installer,
    "template": lambda _: (from_guide("reference/custom-ci-jobs.md", "extends: .plangate") | INCLUDE,
                           {workflows.GITLAB_FILE: (ROOT / "ci/gitlab.yml").read_text()}),
    "own runner": lambda _: (from_guide("reference/custom-ci-jobs.md", "$RUNNER"), {}),
    "review": lambda _: (from_guide("guides/review-on-gitlab.md", "review-job"), {}),
}


@pytest.mark.parametrize("kind", JOBS)
def test_a_job_joins_a_pipeline_and_changes_none_of_its_jobs(tmp_path, kind):
    write_pipeline(checkout := tmp_path / "checkout", TEAM)
    before = [merged(checkout, **event) for event in EVENTS]
    added, files = JOBS[kind](checkout)
    write_pipeline(checkout, TEAM, added, files=files)

    for event, own in zip(EVENTS, before, strict=True):
        jobs = merged(checkout, **event)
        assert own and {name: jobs.pop(name) for name in own} == own
        assert len(jobs) == (0 if kind == "review" and event else 1)
        for job in jobs.values():
            assert (job["stage"], job["needs"]) == ("apply", []), "it waits for no job, and none waits for it"
            assert ("of-the-team" in str(job)) == (kind == "review"), "only a job that plans by itself needs the team's scripts"
            assert kind == "review" or job["tags"] == (["$RUNNER"] if kind == "own runner" else ["infrastructure"])


@pytest.mark.parametrize(("main", "files"), [
    ({}, {}),
    ({"stages": [".pre", "check", ".post"]}, {}),
    ({"include": ["ci/*.yml", workflows.GITLAB_FILE]}, {"ci/a.yml": "stages: [a]", "ci/b.yml": "include: /ci/more/c.yml", "ci/more/c.yml": "stages: [c]"}),
    ({"include": [{"local": "a.yml"}, workflows.GITLAB_FILE], "stages": ["own"]}, {"a.yml": "stages: [a]\n.a: {script: [a]}\n.b: !reference [.a]"})])
def test_the_stage_of_the_installer_exists_wherever_the_stages_are_defined(tmp_path, main, files):
    write_pipeline(checkout := tmp_path / "checkout", INCLUDE, main, files=files)
    write_pipeline(checkout, INCLUDE, main, files=job_of_the_installer(checkout)[1])
    assert list(merged(checkout)) == ["plangate-plan"]


def test_zizmor_finds_only_what_two_recipes_do_on_purpose(tmp_path):
    pages = ("guides/review-on-github.md", "reference/review-recipes.md", "reference/custom-ci-jobs.md")
    texts = [block for page in pages for block in blocks(page, "yaml") if re.match(r"on:", block)]
    texts += workflows.job_files("github", VALUES, ["main"], "true\n", "x86_64").values()
    assert len(texts) >= 7
    for number, text in enumerate(texts):
        (tmp_path / f"{number}.yml").write_text(text.replace("ORG/plangate@COMMIT", f"ORG/plangate@{'1' * 40}"))
    files = [*tmp_path.iterdir(), ROOT / ".github/workflows", ROOT / "action.yml"]
    done = subprocess.run([judge("zizmor"), "--offline", "--strict-collection", "--format", "json", *files], capture_output=True, text=True, check=False)
    # The recipe for comments refuses forks, and `$/` for a workflow of the same repository is newer than many servers.
    assert sorted(finding["ident"] for finding in json.loads(done.stdout)) == ["dangerous-triggers", "self-repository"], done.stdout
