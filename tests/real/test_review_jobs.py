"""The review job under act and gitlab-ci-local, with a real engine and provider."""

import os
import pathlib
import shutil
import subprocess

import pytest

from local.stack import ROOT
from tests.e2e.judged_jobs import JudgedJob
from tests.e2e.pipelines import Forge


@pytest.mark.parametrize("host", ["github", "gitlab"])
def test_no_token_of_the_job_reaches_the_engine_a_provider_git_or_the_log(tmp_path, host):
    mirror = os.environ.get("PLANGATE_PROVIDER_MIRROR") or pytest.skip("PLANGATE_PROVIDER_MIRROR is not set: use `make test-real`")
    (app := tmp_path / "app").mkdir()
    (app / "main.tf").write_text('resource "random_pet" "name" {}\n')

    with Forge("") as forge:
        job = JudgedJob(tmp_path / "job", forge, STAGE="of-the-job")
        job.watch("tofu", os.environ["PLANGATE_ENGINE"])
        job.watch("git", shutil.which("git"))
        for provider in pathlib.Path(mirror).glob("*/hashicorp/random/*/*/terraform-provider-*"):
            job.watch("provider", provider, tmp_path / "mirror" / provider.relative_to(mirror))
        subprocess.run(["sh", "-ec", f"tofu init -plugin-dir={tmp_path}/mirror; tofu plan -out tfplan"], cwd=app, env=job.environment, check=True)

        if host == "github":
            code, log = job.on_github({"folder": str(app), "plans": "tfplan"})
            assert "output verdict=needs-review" in log and "output severity=none" in log, log
        else:
            code, log = job.on_gitlab({"variables": {"PLANGATE_FOLDER": str(app), "PLANGATE_PLANS": "tfplan"}, "script": [f"python3 {ROOT}/ci/review.py"]})

    comment, = forge.comments + forge.notes
    assert code == 0 and "random_pet.name" in log and "random_pet.name" in comment["body"], log
    assert job.leaked(log + comment["body"]) == []
    for name in ("tofu", "provider", "git"):
        assert "STAGE=of-the-job" in job.seen(name), f"the job has not started {name}"
        assert job.leaked(job.seen(name)) == [], name
