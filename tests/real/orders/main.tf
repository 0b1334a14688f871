# A small service with the resources that most AWS configurations have. Nothing in it knows of the emulator.
terraform {
  required_providers {
    archive = { source = "hashicorp/archive" }
    aws     = { source = "hashicorp/aws", version = "~> 6.0" }
    random  = { source = "hashicorp/random" }
  }
}

provider "aws" {
  region = "eu-central-1"

  default_tags {
    tags = { Service = "orders", Team = "checkout" }
  }
}

data "aws_caller_identity" "current" {}

output "queue_url" {
  value = aws_sqs_queue.orders.url
}

output "retention_days" {
  value = aws_cloudwatch_log_group.worker.retention_in_days
}
