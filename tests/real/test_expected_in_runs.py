"""A run with the real AWS provider shows and judges a policy that is unknown until apply, and then applies it."""

import json

FILES = """
terraform {
  required_providers {
    aws = { source = "hashicorp/aws", version = "~> 6.0" }
  }
}

provider "aws" {
  region = "eu-central-1"
}

resource "aws_s3_bucket" "exports" {
  bucket = "example-exports"
}

resource "aws_s3_bucket_policy" "exports" {
  bucket = aws_s3_bucket.exports.id
  policy = templatefile("${path.module}/policy.tftpl", { arn = aws_s3_bucket.exports.arn, principal = PRINCIPAL })
}

resource "aws_iam_policy" "derived" {
  policy = jsonencode({ Version = "2012-10-17", Statement = [{
    Effect = "Allow", Action = "s3:GetObject", Resource = "${aws_s3_bucket.exports.arn}/${upper(sensitive("maple-syrup"))}"
  }] })
}
"""
TEMPLATE = """${jsonencode({ Version = "2012-10-17", Statement = [{
  Effect = "Allow", Action = "s3:GetObject", Principal = principal, Resource = "${arn}/daily/*"
}] })}"""


def test_a_private_policy_is_medium_and_a_public_one_is_critical(newcomer, tmp_path):
    folder = tmp_path / "exports"
    folder.mkdir()
    (folder / "policy.tftpl").write_text(TEMPLATE)
    newcomer.add(folder, reads=("arn:aws:s3:::*",))

    def propose(principal):
        (folder / "main.tf").write_text(FILES.replace("PRINCIPAL", principal))
        run = newcomer.propose(folder)
        shown = newcomer.plangate("bob", "show", run)
        assert "arn:aws:s3:::example-exports/daily/*" in shown and "(expected)" in shown and "cannot be reviewed" not in shown
        assert "daily" not in json.dumps(json.loads(newcomer.plangate("bob", "show", run, "--json"))["projection"])
        return run, newcomer.record(run)["severities"]

    run, severities = propose('"*"')
    assert severities["critical"] == 1
    newcomer.plangate("alice", "cancel", run)

    run, severities = propose('{ Service = "cloudfront.amazonaws.com" }')
    assert not severities.get("critical")
    newcomer.approve(run)
    assert not any(b"MAPLE" in printed for _, printed in newcomer.printed)
