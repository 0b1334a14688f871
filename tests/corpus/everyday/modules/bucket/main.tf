variable "create" {
  type    = bool
  default = true
}

variable "name" {
  type = string
}

variable "tags" {
  type    = map(string)
  default = {}
}

variable "force_destroy" {
  type    = bool
  default = false
}

variable "versioned" {
  type    = bool
  default = null
}

variable "block_public" {
  type    = bool
  default = true
}

variable "require_tls" {
  type    = bool
  default = false
}

variable "readers" {
  type    = list(string)
  default = []
}

locals {
  create     = var.create
  has_policy = local.create && (var.require_tls || length(var.readers) > 0)
}

resource "aws_s3_bucket" "this" {
  count               = local.create ? 1 : 0
  bucket              = var.name
  force_destroy       = var.force_destroy
  object_lock_enabled = false
  tags                = merge({ Module = "bucket" }, var.tags)
}

resource "aws_s3_bucket_public_access_block" "this" {
  count                   = local.create ? 1 : 0
  bucket                  = aws_s3_bucket.this[0].id
  block_public_acls       = var.block_public
  block_public_policy     = var.block_public
  ignore_public_acls      = var.block_public
  restrict_public_buckets = var.block_public
  skip_destroy            = true
}

resource "aws_s3_bucket_versioning" "this" {
  count  = local.create && var.versioned != null ? 1 : 0
  bucket = aws_s3_bucket.this[0].id
  versioning_configuration {
    status = var.versioned ? "Enabled" : "Suspended"
  }
}

data "aws_iam_policy_document" "this" {
  count = local.has_policy ? 1 : 0
  dynamic "statement" {
    for_each = var.require_tls ? [1] : []
    content {
      effect    = "Deny"
      actions   = ["s3:*"]
      resources = [aws_s3_bucket.this[0].arn, "${aws_s3_bucket.this[0].arn}/*"]
      principals {
        type        = "*"
        identifiers = ["*"]
      }
      condition {
        test     = "Bool"
        variable = "aws:SecureTransport"
        values   = ["false"]
      }
    }
  }
  dynamic "statement" {
    for_each = var.readers
    content {
      actions   = ["s3:GetObject"]
      resources = ["${aws_s3_bucket.this[0].arn}/*"]
      principals {
        type        = "AWS"
        identifiers = [statement.value]
      }
    }
  }
}

resource "aws_s3_bucket_policy" "this" {
  count  = local.has_policy ? 1 : 0
  bucket = aws_s3_bucket.this[0].id
  policy = data.aws_iam_policy_document.this[0].json
}

output "arn" {
  value = try(aws_s3_bucket.this[0].arn, null)
}
