variable "account" { type = string }

locals {
  indexes = { ByLastTry = "lastTry" }
}

resource "aws_dynamodb_table" "progress" {
  name                        = "prod-vault-progress"
  billing_mode                = "PAY_PER_REQUEST"
  hash_key                    = "item"
  deletion_protection_enabled = true
  stream_enabled              = true
  stream_view_type            = "NEW_AND_OLD_IMAGES"
  dynamic "attribute" {
    for_each = concat(["item", "step"], values(local.indexes))
    content {
      name = attribute.value
      type = "S"
    }
  }
  dynamic "global_secondary_index" {
    for_each = local.indexes
    content {
      name            = global_secondary_index.key
      hash_key        = "step"
      range_key       = global_secondary_index.value
      projection_type = "ALL"
    }
  }
  point_in_time_recovery {
    enabled = true
  }
}

module "receipts" {
  source       = "../queue"
  name         = "prod-vault-receipts"
  policy       = templatefile("${path.module}/../../templates/own_queue.json.tpl", { account = var.account, name = "prod-vault-receipts" })
  dead_letters = false
  visibility   = 3600
}

module "watcher" {
  source = "../function"
  name   = "prod-vault-watcher"
  stream = { arn = aws_dynamodb_table.progress.stream_arn }
  policies = {
    work = templatefile("${path.module}/../../templates/watcher.json.tpl", {
      account = var.account, name = "prod-vault-watcher", queue = module.receipts.arn, stream = aws_dynamodb_table.progress.stream_arn
    })
  }
}

module "retrier" {
  source = "../function"
  name   = "prod-vault-retrier"
  policies = {
    work = templatefile("${path.module}/../../templates/retrier.json.tpl", {
      account = var.account, name = "prod-vault-retrier", queue = module.receipts.arn, table = aws_dynamodb_table.progress.arn
    })
  }
}

resource "aws_cloudwatch_event_rule" "retry" {
  name                = "prod-vault-re-try"
  schedule_expression = "rate(2 hours)"
}

resource "aws_cloudwatch_event_target" "retry" {
  rule = aws_cloudwatch_event_rule.retry.name
  arn  = module.retrier.arn
}

output "watcher" { value = module.watcher.arn }
output "retrier" { value = module.retrier.arn }
output "alarms" { value = [module.receipts.alarm] }
