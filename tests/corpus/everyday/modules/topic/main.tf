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

variable "display_name" {
  type    = string
  default = null
}

variable "default_policy" {
  type    = bool
  default = true
}

variable "publishers" {
  type    = list(string)
  default = []
}

variable "subscribers" {
  type    = map(object({ endpoint = string, protocol = optional(string, "https") }))
  default = {}
}

locals {
  create     = var.create
  has_policy = local.create && var.default_policy
}

data "aws_caller_identity" "this" {}

resource "aws_sns_topic" "this" {
  count        = local.create ? 1 : 0
  name         = var.name
  display_name = var.display_name
  tags         = merge({ Module = "topic" }, var.tags)
}

data "aws_iam_policy_document" "this" {
  count = local.has_policy ? 1 : 0
  statement {
    sid       = "Owner"
    actions   = ["sns:GetTopicAttributes", "sns:Publish", "sns:Subscribe"]
    resources = [aws_sns_topic.this[0].arn]
    principals {
      type        = "AWS"
      identifiers = ["*"]
    }
    condition {
      test     = "StringEquals"
      variable = "AWS:SourceOwner"
      values   = [data.aws_caller_identity.this.account_id]
    }
  }
  dynamic "statement" {
    for_each = var.publishers
    content {
      sid       = "Publisher${statement.key}"
      actions   = ["sns:Publish"]
      resources = [aws_sns_topic.this[0].arn]
      principals {
        type        = "AWS"
        identifiers = [statement.value]
      }
    }
  }
}

resource "aws_sns_topic_policy" "this" {
  count  = local.has_policy ? 1 : 0
  arn    = aws_sns_topic.this[0].arn
  policy = data.aws_iam_policy_document.this[0].json
}

resource "aws_sns_topic_subscription" "this" {
  for_each  = local.create ? var.subscribers : {}
  topic_arn = aws_sns_topic.this[0].arn
  protocol  = each.value.protocol
  endpoint  = each.value.endpoint
}

output "arn" {
  value = try(aws_sns_topic.this[0].arn, null)
}
