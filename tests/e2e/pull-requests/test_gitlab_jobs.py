"""The jobs for GitLab in a team's pipeline, run by gitlab-ci-local."""

import json

import pytest
import yaml

from gate import gate_of_its_own
from local import deploy
from local.forge_jobs import on_gitlab
from local.gitlab import GitLab
from local.stack import REGION, ROOT
from pipelines import BOT, Forge, identity_token
from pull_requests import PIPELINE, TeamRepository
from test_company import connect
from test_pipeline import HEAD, SUBJECT, exported, role  # noqa: F401
from test_pull_requests import AUTHOR, GRANTS, larger
from tests.e2e.gitlab_ci import TEAM, TEAM_VARIABLES, gitlab_ci, write_pipeline
from tests.manual.pages import blocks

PATH = f"{deploy.binary('plangate', 'dev').parent}:/usr/bin:/bin"


def test_the_template_plans_under_its_role_and_keeps_one_note(world, workspace, role, tmp_path):  # noqa: F811
    shop, checkout = workspace(grants={"pipeline": ("read", "propose")}), tmp_path / "checkout"
    settings = {"PLANGATE_API": world.gate.api, "PLANGATE_WORKSPACE": shop.id, "PLANGATE_FOLDER": str(shop.folder), "PLANGATE_ROLE": role,
                "PLANGATE_REGION": REGION, "PLANGATE_ON_BEHALF_OF": "carol", "PLANGATE_PLAN_JSON": "plans", "PLANGATE_SCRIPT": str(ROOT / "ci/propose.py")}
    job = {"include": "plangate.yml", "plangate": {"extends": ".plangate", "stage": "apply", "variables": settings}}
    write_pipeline(checkout, TEAM, job, files={"plangate.yml": (ROOT / "ci/gitlab.yml").read_text()})

    with Forge(SUBJECT) as forge:
        forge.write(forge.notes, BOT, f"<!-- plangate {shop.id} -->\nof the run before")
        project = "https://gitlab.com/acme/shop"
        variables = {"CI_API_V4_URL": forge.address, "CI_PROJECT_ID": 34, "CI_MERGE_REQUEST_IID": 12, "CI_PROJECT_DIR": shop.folder, "CI_PROJECT_URL": project,
                     "CI_COMMIT_SHA": HEAD, "CI_MERGE_REQUEST_PROJECT_URL": project, "CI_MERGE_REQUEST_TITLE": "Open the shop", **TEAM_VARIABLES,
                     "PLANGATE_COMMENT_TOKEN": forge.comment_token, "PLANGATE_ID_TOKEN": identity_token(SUBJECT)}
        done = gitlab_ci(checkout, "plangate", variables=variables, environment={"PATH": PATH, "AWS_ENDPOINT_URL": world.stack.endpoint})
    said = done.stdout + done.stderr
    world.heard("a pipeline's log", said)
    assert done.returncode == 0 and forge.comment_token not in said and "OF-THE-TEAM" not in said, said

    report = dict(line.split("=", 1) for line in (checkout / "plangate.env").read_text().splitlines())
    assert report["PLANGATE_STATUS"] == "planned"
    assert "terraform_data.banner" in exported(world, checkout / "plans" / f"{shop.id}.json")
    assert len(forge.notes) == 1 and report["PLANGATE_RUN"] in forge.notes[0]["body"]
    purpose = world.item(f"RUN#{report['PLANGATE_RUN']}", "RUN")[0]["purpose"]
    assert purpose.items() >= {"message": "Open the shop", "repository": "gitlab.com/acme/shop", "commit": HEAD,
                               "pull_request": f"{project}/-/merge_requests/12"}.items()


@pytest.mark.stack
def test_a_runner_with_a_role_of_its_own_plans_without_oidc(tmp_path):
    with GitLab(tmp_path / "gitlab") as gitlab, gate_of_its_own("own-runner", None, None, gitlab) as world:
        connect(world, gitlab)
        shop = TeamRepository(world, gitlab, "shop", tmp_path / "shop", GRANTS, environments=("production",))
        text, = (block for block in blocks("reference/custom-ci-jobs.md", "yaml") if "$RUNNER" in block)
        job = yaml.safe_load(text.replace("stage: deploy", "stage: apply").replace("eu-central-1 ", f"{REGION} "))
        job["plangate-plan"]["variables"]["PLANGATE_API"] = world.gate.api
        change = gitlab.open(shop.repository, AUTHOR, "larger", larger(2) | {".gitlab-ci.yml": json.dumps(TEAM | job)})

        # The runner's own credentials come after the variables in the order of the SDK, as those of an instance do.
        own = world.stranger(PIPELINE).session.get_credentials().get_frozen_credentials()
        (tmp_path / "home/.aws").mkdir(parents=True)
        (tmp_path / "home/.aws/credentials").write_text(
            f"[default]\naws_access_key_id={own.access_key}\naws_secret_access_key={own.secret_key}\naws_session_token={own.token}\n")
        runner = {"PATH": PATH, "AWS_ENDPOINT_URL": world.stack.endpoint, "HOME": str(tmp_path / "home"), "AWS_EC2_METADATA_DISABLED": "true"}
        started = on_gitlab(change, tmp_path / "job")
        done = gitlab_ci(started.checkout, "plangate-plan", variables=started.variables | TEAM_VARIABLES, environment=runner)
        assert done.returncode == 0, done.stdout + done.stderr
        shop.comment(change, "module.database.terraform_data.database")
        assert [run.record["proposer"]["person"] for run in shop.runs("production")] == [PIPELINE]
