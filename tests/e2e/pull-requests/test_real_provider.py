"""The merge applies the reviewed plan file with the real AWS provider, and with an archive that the plan has written."""

import os
import pathlib
from typing import Any

import pytest

import test_on_merge as shared
from gate import wait_until
from local import own_tmp, play
from local.deploy import confined_engine
from local.stack import REGION
from test_on_merge import approves, merges_the_reviewed_plan, opens, repository, reviews
from test_pull_requests import APPROVER, REVIEWER
from tests.real import conftest as real
from tests.real.newcomer import engine

pytestmark = pytest.mark.xdist_group("real-provider")
world, secrets_stay_where_they_belong, branch_role, mirror = shared.world, shared.secrets_stay_where_they_belong, shared.branch_role, real.mirror

CONFIGURATION = """
provider "aws" {
  region = "REGION"
}

data "archive_file" "site" {
  type                    = "zip"
  source_content          = "Welcome"
  source_content_filename = "index.html"
  output_path             = "${path.module}/site.zip"
}

resource "aws_s3_bucket" "site" {
  bucket = "acme-reviewed-site"
}

resource "aws_s3_object" "site" {
  bucket = aws_s3_bucket.site.id
  key    = "site.zip"
  source = data.archive_file.site.output_path
}
""".replace("REGION", REGION)
LOGS = 'resource "aws_cloudwatch_log_group" "site" {\n  name              = "/acme/site"\n  retention_in_days = 30\n}\n'


def test_the_plan_file_that_was_reviewed_is_applied_and_planned_once(world: Any, mirror: pathlib.Path, tmp_path: pathlib.Path) -> None:
    locked = tmp_path / "locked"
    locked.mkdir()
    (locked / "main.tf").write_text(CONFIGURATION)
    engine(locked, "providers", "lock", f"-fs-mirror={mirror}")
    files = {"environments/test/site.tf": CONFIGURATION, "environments/test/.terraform.lock.hcl": (locked / ".terraform.lock.hcl").read_text()}
    shop = repository(world, world.github, tmp_path)
    world.gate.workspace(shop.workspaces["test"].id, **play.ROLES)
    own_tmp.provide(world.stack.directory, [os.environ["PLANGATE_PROVIDER_MIRROR"]])

    with world.runner(engines=[confined_engine(world.stack)], provider_mirror=mirror):
        change, run = opens(shop, "site", files, is_reviewed=True)
        assert "new approval" not in shop.comment(change)
        approves(run)
        merges_the_reviewed_plan(shop, change, run, APPROVER)
        assert world.object("site.zip", "acme-reviewed-site").startswith(b"PK")

        change, run = opens(shop, "logs", {"environments/test/logs.tf": LOGS})
        reviews(shop, change)
        wait_until(lambda: run.record["on_merge"].get("reviews"), "the review in the run")
        merges_the_reviewed_plan(shop, change, run, REVIEWER)
    group, = world.stack.client("logs").describe_log_groups(logGroupNamePrefix="/acme/site")["logGroups"]
    assert group["retentionInDays"] == 30
