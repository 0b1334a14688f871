"""The merge applies the reviewed plan file with the real AWS provider, and with an archive that the plan has written. An old plan is applied
only if the cloud still gives the same changes."""

import contextlib
import json
import os
import pathlib
import re
from collections.abc import Iterator
from typing import Any

import pytest

import test_on_merge as shared
from gate import Run, wait_until
from local import own_tmp, play
from local.deploy import confined_engine
from local.slack import CHANNEL
from local.stack import ACCOUNT, REGION
from mischief import nothing_applied, untouched
from pull_requests import TeamRepository
from test_job_roles import BRANCH
from test_on_merge import approves, check_of, merges_the_reviewed_plan, opens, repository, reviews
from test_pull_requests import APPROVER, AUTHOR, REVIEWER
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

# The last resource has the workspace's planted secret in a value that changes with each of the plans.
SERVICE = """
provider "aws" {
  region = "REGION"
}

resource "aws_s3_bucket_policy" "exports" {
  bucket = "acme-exports"
  policy = jsonencode({
    Version = "2012-10-17"
    Statement = [{
      Sid       = "Team"
      Effect    = "Allow"
      Principal = { AWS = "arn:aws:iam::ACCOUNT:root" }
      Action    = ACTIONS
      Resource  = "arn:aws:s3:::acme-exports/*"
    }]
  })
}

data "aws_ssm_parameter" "image" {
  name = "/web/image"
}

resource "aws_ecs_task_definition" "web" {
  family                = "web"
  container_definitions = jsonencode([{ name = "web", image = data.aws_ssm_parameter.image.insecure_value, memory = MEMORY, essential = true }])
}

resource "aws_cloudwatch_log_group" "web" {
  name              = "/acme/web"
  retention_in_days = 30
}

resource "terraform_data" "login" {
  input = "${var.database_password} for ${data.aws_ssm_parameter.image.insecure_value} with MEMORY MB"
}
""".replace("REGION", REGION).replace("ACCOUNT", ACCOUNT)
# An autoscaler and a deploy job own the ignored values. The tag has the name of each plan's session.
SCALED = """
provider "aws" {
  region = "REGION"
}

data "aws_caller_identity" "current" {}

resource "aws_dynamodb_table" "carts" {
  name           = "carts"
  hash_key       = "id"
  read_capacity  = 5
  write_capacity = 5
  tags           = { Team = "TEAM", By = data.aws_caller_identity.current.arn }

  attribute {
    name = "id"
    type = "S"
  }

  lifecycle { ignore_changes = [read_capacity, write_capacity] }
}

resource "aws_ssm_parameter" "release" {
  name        = "/carts/release"
  type        = "String"
  value       = "first"
  description = "DESCRIPTION"

  lifecycle { ignore_changes = [value] }
}
""".replace("REGION", REGION)
READ, READ_VERSIONS = ["s3:GetObject"], ["s3:GetObject", "s3:GetObjectVersion"]
HAND_FIX = {"Sid": "Incident", "Effect": "Deny", "Principal": "*", "Action": "s3:GetObject", "Resource": "arn:aws:s3:::acme-exports/leaked/*"}


def service(actions: list[str], memory: int) -> dict[str, str]:
    return {"environments/test/service.tf": SERVICE.replace("ACTIONS", json.dumps(actions)).replace("MEMORY", str(memory))}


@contextlib.contextmanager
def with_real_providers(world: Any, mirror: pathlib.Path, folder: pathlib.Path, configuration: str) -> Iterator[tuple[TeamRepository, dict[str, str]]]:
    """Gives a repository after its first apply, and the lock file for this configuration."""
    locked = folder / "locked"
    locked.mkdir()
    (locked / "main.tf").write_text(configuration)
    engine(locked, "providers", "lock", f"-fs-mirror={mirror}")
    shop = repository(world, world.github, folder)
    world.gate.workspace(shop.workspaces["test"].id, **play.ROLES, PlanReadArns="arn:aws:s3:::acme-reviewed-site/site.zip")
    own_tmp.provide(world.stack.directory, [os.environ["PLANGATE_PROVIDER_MIRROR"]])

    with world.runner(engines=[confined_engine(world.stack)], provider_mirror=mirror):
        yield shop, {"environments/test/.terraform.lock.hcl": (locked / ".terraform.lock.hcl").read_text()}


def reviewed(shop: TeamRepository, branch: str, files: dict[str, str]) -> tuple[Any, Run]:
    """A pull request whose review approves its plan, although a changed value is redacted."""
    change, run = opens(shop, branch, files)
    assert run.workspace.secret[:24].encode() in run.world.object(run.record["plan"]["document"]["key"]), "or the search for it would prove nothing"
    shop.comment(change, "terraform_data.login will be")
    reviews(shop, change)
    wait_until(lambda: run.record["on_merge"].get("reviews"), "the review in the run")
    shop.comment(change, f"Approved by {REVIEWER}")
    return change, run


def test_the_plan_file_that_was_reviewed_is_applied_and_planned_once(world: Any, mirror: pathlib.Path, tmp_path: pathlib.Path) -> None:
    with with_real_providers(world, mirror, tmp_path, CONFIGURATION) as (shop, lock_file):
        change, run = opens(shop, "site", {"environments/test/site.tf": CONFIGURATION} | lock_file, is_reviewed=True)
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


def test_a_merge_undoes_no_change_of_the_cloud_that_nobody_has_seen(world: Any, mirror: pathlib.Path, tmp_path: pathlib.Path) -> None:
    """The fixtures then search all records, logs, comments and statuses for the secret."""
    s3, ssm, ecs, logs = map(world.stack.client, ("s3", "ssm", "ecs", "logs"))
    s3.create_bucket(Bucket="acme-exports", CreateBucketConfiguration={"LocationConstraint": REGION})
    ssm.put_parameter(Name="/web/image", Type="String", Value="acme/web:1.0.0")

    def statements() -> list[dict[str, Any]]:
        return json.loads(s3.get_bucket_policy(Bucket="acme-exports")["Policy"])["Statement"]

    def newest_task() -> tuple[int, str, int]:
        task = ecs.describe_task_definition(taskDefinition="web")["taskDefinition"]
        return task["revision"], task["containerDefinitions"][0]["image"], task["containerDefinitions"][0]["memory"]

    with with_real_providers(world, mirror, tmp_path, 'provider "aws" {}\n') as (shop, lock_file):
        change, run = opens(shop, "service", service(READ, 512) | lock_file, is_reviewed=True)
        approves(run)
        merges_the_reviewed_plan(shop, change, run, APPROVER)

        # After the review, the on-call changes the policy's present value, and a deploy job changes the task's planned value.
        change, run = reviewed(shop, "larger", service(READ_VERSIONS, 1024))
        fixed = [*statements(), HAND_FIX]
        s3.put_bucket_policy(Bucket="acme-exports", Policy=json.dumps({"Version": "2012-10-17", "Statement": fixed}))
        ssm.put_parameter(Name="/web/image", Type="String", Value="acme/web:1.0.1", Overwrite=True)
        with untouched(run.workspace):
            shop.merges_and_plans_once(AUTHOR, change, role=BRANCH)
            assert run.end() == "canceled", run.story()
            fresh = run.workspace.run(wait_until(lambda: run.record.get("renewed_as"), "the fresh run")).wait("awaiting_approval")
        nothing_applied(run)
        assert (run.record["on_merge"]["outdated"], run.record["on_merge"]["recheck"]) == ("other-changes", check_of(run).id)
        for address in ("aws_s3_bucket_policy.exports", "aws_ecs_task_definition.web", "terraform_data.login"):
            assert address in run.record["cancel"]["reason"]
        assert (statements(), newest_task()) == (fixed, (1, "acme/web:1.0.0", 512))

        shown = json.dumps(fresh.projection(APPROVER))
        assert "Deny" in shown and "acme/web:1.0.1" in shown and not fresh.record.get("agreements")
        shop.comment(change, fresh.id)
        fresh.approve(APPROVER)
        fresh.ended_well("applied")
        assert ([one["Sid"] for one in statements()], newest_task()) == (["Team"], (2, "acme/web:1.0.1", 1024))

        # The approved plan leaves the log group alone, so its drift needs no second decision.
        change, run = reviewed(shop, "largest", service(READ_VERSIONS, 2048))
        logs.put_retention_policy(logGroupName="/acme/web", retentionInDays=14)
        shop.merges_and_plans_once(AUTHOR, change, role=BRANCH)
        record, check = run.ended_well("applied").record, check_of(run)
        assert "aws_cloudwatch_log_group.web" in json.dumps(check.projection(APPROVER))
        assert (record["decision"]["by"]["person"], record["on_merge"]["recheck"], shop.runs("test")[-1].id) == (REVIEWER, check.id, check.id)
    group, = logs.describe_log_groups(logGroupNamePrefix="/acme/web")["logGroups"]
    assert (group["retentionInDays"], newest_task()) == (14, (3, "acme/web:1.0.1", 2048))


def test_a_refresh_from_a_comment_shows_its_free_text_only_to_people_who_have_signed_in(world: Any, mirror: pathlib.Path, tmp_path: pathlib.Path) -> None:
    group = f'provider "aws" {{ region = "{REGION}" }}\nresource "aws_cloudwatch_log_group" "jobs" {{ name = "jobs" }}\n'
    text, logs = "quince pudding 41x7", world.stack.client("logs")
    with with_real_providers(world, mirror, tmp_path, group) as (shop, lock_file):
        shop.workspaces["test"].change(slack={"channel": CHANNEL})
        change, run = opens(shop, "jobs", {"environments/test/jobs.tf": group} | lock_file, is_reviewed=True)
        approves(run)
        merges_the_reviewed_plan(shop, change, run, APPROVER)
        shop.shows(change, run)
        logs.tag_log_group(logGroupName="jobs", tags={"Note": text})
        logs.put_retention_policy(logGroupName="jobs", retentionInDays=731)

        count = len(shop.runs("test"))
        shop.forge.comment(change, AUTHOR, f"/plangate apply {shop.name}-test --refresh-only")
        refresh = shop.newest("test", count + 1).wait("awaiting_approval")
        assert text.encode() in world.object(refresh.record["projection"]["object"]["key"])
        comment = shop.comment(change, refresh.id, "731")
        cards = str(wait_until(lambda: world.slack.about(refresh.id), "the card"))
        assert "quince" not in comment + cards
        refresh.approve(APPROVER)
        refresh.ended_well("applied")


def test_an_autoscaler_costs_no_approval_but_a_value_that_the_apply_would_write_back_does(world: Any, mirror: pathlib.Path, tmp_path: pathlib.Path) -> None:
    dynamodb, ssm = map(world.stack.client, ("dynamodb", "ssm"))

    def files(team: str, description: str) -> dict[str, str]:
        return {"environments/test/carts.tf": SCALED.replace("TEAM", team).replace("DESCRIPTION", description)}

    def reviewed(branch: str, changed: dict[str, str]) -> tuple[Any, Run]:
        change, run = opens(shop, branch, changed, is_reviewed=True)
        approves(run)
        return change, run

    with with_real_providers(world, mirror, tmp_path, 'provider "aws" {}\n') as (shop, lock_file):
        change, run = reviewed("carts", files("shop", "old") | lock_file)
        shop.merges_and_plans_once(AUTHOR, change, role=BRANCH)
        run.ended_well("applied")

        change, run = reviewed("checkout", files("checkout", "old"))
        dynamodb.update_table(TableName="carts", ProvisionedThroughput={"ReadCapacityUnits": 12, "WriteCapacityUnits": 5})
        shop.merges_and_plans_once(AUTHOR, change, role=BRANCH)
        run.ended_well("applied")
        assert shop.runs("test")[-1].id == check_of(run).id
        table = dynamodb.describe_table(TableName="carts")["Table"]
        assert table["ProvisionedThroughput"]["ReadCapacityUnits"] == 12
        assert {"Key": "Team", "Value": "checkout"} in dynamodb.list_tags_of_resource(ResourceArn=table["TableArn"])["Tags"]

        change, run = reviewed("described", files("checkout", "new"))
        ssm.put_parameter(Name="/carts/release", Value="quince-41x7", Overwrite=True)
        shop.merges_and_plans_once(AUTHOR, change, role=BRANCH)
        assert run.end() == "canceled", run.story()
        fresh = run.workspace.run(wait_until(lambda: run.record.get("renewed_as"), "the fresh run")).wait("awaiting_approval")
        nothing_applied(run)
        for text in (run.record["cancel"]["reason"], shop.comment(change, fresh.id, "changed in the cloud")):
            assert re.search(r"aws_ssm_parameter\.release[^(\n]*\([^)]*\bvalue\b", text) and "quince" not in text, text
        fresh.approve(APPROVER)
        fresh.ended_well("applied")
    assert ssm.get_parameter(Name="/carts/release")["Parameter"]["Value"] == "quince-41x7"
