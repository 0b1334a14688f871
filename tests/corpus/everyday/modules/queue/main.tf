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

variable "visibility_seconds" {
  type    = number
  default = null
}

variable "wait_seconds" {
  type    = number
  default = null
}

variable "retention_seconds" {
  type    = number
  default = null
}

variable "key" {
  type    = string
  default = null
}

variable "dead_letters" {
  type    = object({ attempts = optional(number, 5), arn = optional(string) })
  default = null
}

locals {
  create           = var.create
  own_dead_letters = local.create && try(var.dead_letters.arn == null, false)
  tags             = merge({ Module = "queue" }, var.tags)
}

resource "aws_sqs_queue" "this" {
  count                      = local.create ? 1 : 0
  name                       = var.name
  visibility_timeout_seconds = var.visibility_seconds
  receive_wait_time_seconds  = var.wait_seconds
  message_retention_seconds  = var.retention_seconds
  kms_master_key_id          = var.key
  sqs_managed_sse_enabled    = var.key == null ? true : null
  tags                       = local.tags
}

resource "aws_sqs_queue" "dead_letters" {
  count                     = local.own_dead_letters ? 1 : 0
  name                      = "${var.name}-failed"
  message_retention_seconds = 1209600
  tags                      = local.tags
}

resource "aws_sqs_queue_redrive_policy" "this" {
  count     = local.create && var.dead_letters != null ? 1 : 0
  queue_url = aws_sqs_queue.this[0].url
  redrive_policy = jsonencode({
    deadLetterTargetArn = local.own_dead_letters ? aws_sqs_queue.dead_letters[0].arn : var.dead_letters.arn
    maxReceiveCount     = var.dead_letters.attempts
  })
}

output "arn" {
  value = try(aws_sqs_queue.this[0].arn, null)
}
