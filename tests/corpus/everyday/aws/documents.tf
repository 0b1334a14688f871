data "aws_caller_identity" "current" {}

resource "aws_s3_bucket" "contracts" {
  bucket = "shop-example-contracts"
  tags   = { Description = "Signed contracts" }
}

resource "aws_s3_bucket_public_access_block" "contracts" {
  bucket                  = aws_s3_bucket.contracts.id
  block_public_acls       = true
  block_public_policy     = true
  ignore_public_acls      = true
  restrict_public_buckets = true
}

resource "aws_s3_bucket_ownership_controls" "contracts" {
  bucket = aws_s3_bucket.contracts.id
  rule {
    object_ownership = "BucketOwnerEnforced"
  }
}

resource "aws_s3_bucket_versioning" "contracts" {
  bucket = aws_s3_bucket.contracts.id
  versioning_configuration {
    status = "Enabled"
  }
}

resource "aws_s3_bucket_lifecycle_configuration" "contracts" {
  bucket = aws_s3_bucket.contracts.id
  rule {
    id     = "drafts"
    status = "Enabled"
    filter {
      prefix = "drafts/"
    }
    expiration {
      days = 90
    }
  }
}

data "aws_iam_policy_document" "contracts" {
  statement {
    sid       = "Legal"
    actions   = ["s3:GetObject"]
    resources = ["${aws_s3_bucket.contracts.arn}/*"]
    principals {
      type        = "AWS"
      identifiers = ["arn:aws:iam::${data.aws_caller_identity.current.account_id}:role/legal"]
    }
  }
}

resource "aws_s3_bucket_policy" "contracts" {
  bucket = aws_s3_bucket.contracts.id
  policy = data.aws_iam_policy_document.contracts.json
}

resource "aws_backup_vault" "main" {
  name = "documents"
}

resource "aws_backup_plan" "nightly" {
  name = "documents"
  rule {
    rule_name         = "nightly"
    target_vault_name = aws_backup_vault.main.name
    schedule          = "cron(0 2 * * ? *)"
    lifecycle {
      delete_after = 35
    }
  }
}
