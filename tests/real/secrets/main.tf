# Ordinary places of secrets. `agent_key` is a secret of the workspace, and not declared as sensitive.
terraform {
  required_providers {
    aws       = { source = "hashicorp/aws", version = "~> 6.0" }
    cloudinit = { source = "hashicorp/cloudinit" }
    random    = { source = "hashicorp/random" }
  }
}

provider "aws" {
  region = "eu-central-1"
}

variable "agent_key" {}

data "aws_ssm_parameter" "external_id" {
  name = "/vendor/external-id"
}

resource "random_password" "join" {
  length  = 24
  special = false
  keepers = { generation = "first" }
}

data "cloudinit_config" "agent" {
  part {
    content_type = "text/x-shellscript"
    content      = "#!/bin/bash\nyum install -y agent\n/opt/install-agent ${var.agent_key}\n"
  }
}

resource "aws_launch_template" "agent" {
  name      = "agent"
  user_data = data.cloudinit_config.agent.rendered
}

data "cloudinit_config" "node" {
  part {
    content_type = "text/x-shellscript"
    content      = "#!/bin/bash\n/opt/join ${random_password.join.result}\n"
  }
}

resource "aws_launch_template" "node" {
  name      = "node"
  user_data = data.cloudinit_config.node.rendered
}

resource "random_id" "session" {
  byte_length = 24
  keepers     = { generation = "first" }
}

resource "aws_ssm_parameter" "session" {
  name  = "/shop/session"
  type  = "SecureString"
  value = random_id.session.hex
}

data "aws_iam_policy_document" "vendor" {
  statement {
    actions = ["sts:AssumeRole"]
    principals {
      type        = "AWS"
      identifiers = ["arn:aws:iam::444455556666:root"]
    }
    condition {
      test     = "StringEquals"
      variable = "sts:ExternalId"
      values   = [data.aws_ssm_parameter.external_id.value]
    }
  }
}

resource "aws_iam_role" "vendor" {
  name               = "vendor"
  assume_role_policy = data.aws_iam_policy_document.vendor.json
}

resource "aws_iam_policy" "uploads" {
  name = "uploads"
  policy = jsonencode({
    Version = "2012-10-17"
    Statement = [{
      Effect    = "Allow"
      Action    = "s3:GetObject"
      Resource  = "arn:aws:s3:::shop-uploads/public/*"
      Condition = { StringEquals = { "aws:RequestedRegion" = "eu-central-1" } }
    }]
  })
}

resource "aws_s3_bucket" "uploads" {
  bucket = "shop-uploads"
}

resource "aws_s3_object" "settings" {
  bucket  = aws_s3_bucket.uploads.bucket
  key     = "settings.json"
  content = jsonencode({ bucket = "shop-uploads", origin = data.aws_ssm_parameter.external_id.value })
}

resource "aws_cloudwatch_event_rule" "nightly" {
  name                = "nightly"
  schedule_expression = "rate(1 day)"
  tags                = { LOG_LEVEL = "info", SENTRY_AUTH_TOKEN = "LITERAL" }
}

output "user_data" {
  value = data.cloudinit_config.node.rendered
}

output "bucket" {
  value = aws_s3_bucket.uploads.bucket
}
