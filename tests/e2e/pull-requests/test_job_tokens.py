"""The propose job under act and gitlab-ci-local, for a Terragrunt unit with a module in another repository."""

import os
import shutil
import subprocess
from compression import zstd

import pytest

from local.deploy import find_engine
from local.stack import REGION, ROOT
from pipelines import Forge
from test_pipeline import SUBJECT, role  # noqa: F401
from tests.e2e.judged_jobs import JudgedJob

MODULE_TOKEN = "planted-module-token"


def commit(directory):
    for arguments in (["init", "-q"], ["add", "-A"], ["commit", "-qm", "first"]):
        subprocess.run(["git", "-c", "user.name=alice", "-c", "user.email=alice@example.com", *arguments], cwd=directory, check=True)


@pytest.mark.parametrize("host", ["github", "gitlab"])
def test_no_token_of_the_job_reaches_the_engine_terragrunt_git_the_bundle_or_the_log(world, workspace, role, tmp_path, host):  # noqa: F811
    terragrunt = os.environ.get("PLANGATE_TERRAGRUNT") or pytest.skip("PLANGATE_TERRAGRUNT is not set: use `make test-real`")
    (module := tmp_path / "module").mkdir()
    (module / "main.tf").write_text('resource "terraform_data" "queue" {}\n')
    commit(module)
    shop = workspace(grants={"pipeline": ("read", "propose")})
    shop.configure(f'module "queue" {{\n  source = "git::file://{module}"\n}}\n', "queue.tf")
    shop.configure("inputs = {}\n", "terragrunt.hcl")
    commit(shop.folder)

    with Forge(SUBJECT) as forge:
        job = JudgedJob(tmp_path / "job", forge, AWS_ENDPOINT_URL=world.stack.endpoint, MODULE_TOKEN=MODULE_TOKEN)
        for name, program in {"tofu": find_engine().path, "terragrunt": terragrunt, "git": shutil.which("git")}.items():
            job.watch(name, program)
        settings = {"api": world.gate.api, "workspace": shop.id, "folder": str(shop.folder), "role": role, "region": REGION, "module-env": "MODULE_TOKEN"}
        if host == "github":
            code, log = job.on_github(settings)
            assert "output status=planned" in log, log
        else:
            variables = {f"PLANGATE_{name.upper().replace('-', '_')}": value for name, value in settings.items()}
            code, log = job.on_gitlab({"extends": ".plangate", "variables": variables | {"PLANGATE_SCRIPT": str(ROOT / "ci/propose.py")}})

    assert code == 0, log
    comment, = forge.comments + forge.notes
    key, = world.keys(f"bundles/{shop.id}/")
    bundle = zstd.decompress(world.object(key)).decode(errors="replace")
    assert "module.queue" in comment["body"] and '"terraform_data" "queue"' in bundle

    for name, text in {"log": log, "comment": comment["body"], "bundle": bundle, "terragrunt": job.seen("terragrunt")}.items():
        assert job.leaked(text) == [] and MODULE_TOKEN not in text, name
    for name in ("tofu", "git"):
        assert job.leaked(job.seen(name)) == [] and f"\nMODULE_TOKEN={MODULE_TOKEN}" in job.seen(name), name
