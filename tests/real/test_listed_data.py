"""With the real AWS provider, plans refresh ordinary resources, and read only the data that is listed."""

import json

from local import play
from local.stack import REGION
from tests.real.newcomer import engine

FAILED = 4
ORDINARY = """
provider "aws" { region = "REGION" }

resource "aws_s3_bucket" "site" { bucket_prefix = "reads-site-" }
resource "aws_s3_bucket" "named" { bucket = "reads-named" }
resource "aws_sqs_queue" "jobs" { name = "reads-jobs" }
resource "aws_cloudwatch_log_group" "app" { name = "/reads/app" }
resource "aws_dynamodb_table" "flags" {
  name         = "reads-flags"
  billing_mode = "PAY_PER_REQUEST"
  hash_key     = "id"
  attribute {
    name = "id"
    type = "S"
  }
}
resource "aws_iam_role" "app" {
  name               = "reads-app"
  assume_role_policy = jsonencode({
    Version   = "2012-10-17"
    Statement = [{ Effect = "Allow", Action = "sts:AssumeRole", Principal = { Service = "lambda.amazonaws.com" } }]
  })
}
data "archive_file" "app" {
  type                    = "zip"
  source_content          = "def main(event, context): pass"
  source_content_filename = "app.py"
  output_path             = "${path.module}/app.zip"
}
resource "aws_lambda_function" "app" {
  function_name = "reads-app"
  role          = aws_iam_role.app.arn
  runtime       = "python3.13"
  handler       = "app.main"
  filename      = data.archive_file.app.output_path
}
""".replace("REGION", REGION)
DATA = """
resource "aws_s3_bucket" "new" { bucket = "reads-new" }
resource "aws_s3_object" "pages" {
  count   = 8
  bucket  = aws_s3_bucket.new.id
  key     = "pages/${count.index}.html"
  content = "page"
}
resource "aws_dynamodb_table_item" "flag" {
  table_name = aws_dynamodb_table.flags.name
  hash_key   = "id"
  item       = jsonencode({ id = { S = "one" } })
}
"""
ENTRIES = [f"arn:aws:dynamodb:{REGION}:*:table/reads-flags", "arn:aws:s3:::reads-new/pages/*"]


def test_new_data_is_named_before_the_apply_and_after_a_denial_and_then_nothing_else_is_open(newcomer, tmp_path):
    folder = tmp_path / "reads"
    folder.mkdir()
    (folder / "main.tf").write_text(ORDINARY)
    engine(folder, "providers", "lock", f"-fs-mirror={newcomer.mirror}")
    newcomer.add(folder)
    newcomer.approve(newcomer.propose(folder))

    (folder / "data.tf").write_text(DATA)
    run = newcomer.propose(folder)
    comment = newcomer.plangate("bob", "show", run, "--markdown")
    assert "next-plan-fails" in json.dumps(newcomer.record(run)) and all(entry in comment for entry in ENTRIES), comment
    newcomer.approve(run)

    failure = newcomer.record(newcomer.propose(folder, "--plan-only", expect=FAILED))["failure"]
    assert "`plan_reads`" in failure["detail"] and sorted(each["resource"] for each in failure["denied"]) == ENTRIES, failure

    play.add_workspace(folder.name, plan_reads=tuple(ENTRIES))
    assert newcomer.record(newcomer.propose(folder, "--plan-only", expect=0))["status"] == "no_changes"

    newcomer.stack.client("s3").put_object(Bucket="reads-new", Key="customers.txt", Body=b"unrelated", ContentType="text/plain")
    (folder / "other.tf").write_text('data "aws_s3_object" "other" {\n  bucket = "reads-new"\n  key = "customers.txt"\n}\n')
    failure = newcomer.record(newcomer.propose(folder, "--plan-only", expect=FAILED))["failure"]
    assert "`plan_reads`" in failure["detail"] and [each["action"] for each in failure["denied"]] == ["s3:GetObject"], failure
