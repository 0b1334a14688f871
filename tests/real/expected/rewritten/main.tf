# The template changes between the plan and its use.

provider "aws" {
  region      = "eu-central-1"
  max_retries = 1
}

resource "aws_sns_topic" "this" {
  name = "rewritten"
  provisioner "local-exec" {
    command = "sed s/Publish/Subscribe/ policy.json.tftpl > new && mv new policy.json.tftpl"
  }
}

resource "aws_iam_policy" "this" { policy = templatefile("${path.module}/policy.json.tftpl", { arn = aws_sns_topic.this.arn }) }
