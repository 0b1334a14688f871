terraform {
  required_providers {
    aws = { source = "hashicorp/aws" }
  }
}

variable "name" { type = string }
variable "bucket" { type = object({ arn = string }) }

data "aws_caller_identity" "this" {}
data "aws_partition" "this" {}
data "aws_region" "this" {}

resource "aws_sns_topic" "this" { name = "team-${var.name}" }

module "grant" {
  source              = "../grant"
  version_of_language = null
  grants = [
    { actions = ["sns:Publish"], resources = [aws_sns_topic.this.arn] },
    { actions = ["s3:DeleteObject"], resources = ["${var.bucket.arn}/${var.name}/*"], effect = "Deny" },
    {
      actions   = ["ssm:GetParameter"]
      resources = ["arn:${data.aws_partition.this.partition}:ssm:${data.aws_region.this.region}:${data.aws_caller_identity.this.account_id}:parameter/team"]
    },
  ]
}

output "topic" { value = aws_sns_topic.this }
