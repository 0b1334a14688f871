variable "account" { type = string }
variable "origin" { type = string }
variable "topic" { default = null }

locals {
  name   = "prod-vault-fetch-${var.origin}"
  values = { account = var.account, name = local.name, topic = var.topic }
}

module "inbox" {
  source = "../queue"
  name   = local.name
  policy = var.topic == null ? templatefile("${path.module}/../../templates/own_queue.json.tpl", local.values) : templatefile("${path.module}/../../templates/topic_queue.json.tpl", local.values)
}

resource "aws_sns_topic_subscription" "inbox" {
  count                = var.topic == null ? 0 : 1
  topic_arn            = var.topic
  protocol             = "sqs"
  endpoint             = module.inbox.arn
  raw_message_delivery = true
}

module "fetcher" {
  source   = "../function"
  name     = local.name
  queues   = ["arn:aws:sqs:eu-central-1:${var.account}:${local.name}"]
  settings = { INBOX = module.inbox.url }
  policies = { work = templatefile("${path.module}/../../templates/worker.json.tpl", merge(local.values, { queue = module.inbox.arn })) }
}

output "function" { value = module.fetcher }
