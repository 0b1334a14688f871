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

variable "days" {
  type    = number
  default = 30
}

variable "keep_on_destroy" {
  type    = bool
  default = null
}

variable "notify" {
  type    = list(string)
  default = null
}

variable "muted" {
  type    = bool
  default = false
}

variable "alarms" {
  type = map(object({
    threshold   = number
    metric      = optional(string, "IncomingLogEvents")
    periods     = optional(number, 2)
    description = optional(string)
  }))
  default = {}
}

locals {
  create = var.create
  tags   = merge({ Module = "watched_logs" }, var.tags)
}

resource "aws_cloudwatch_log_group" "this" {
  count             = local.create ? 1 : 0
  name              = "/shop/${var.name}"
  retention_in_days = var.days
  skip_destroy      = var.keep_on_destroy
  tags              = local.tags
}

resource "aws_cloudwatch_metric_alarm" "this" {
  for_each            = local.create ? var.alarms : {}
  alarm_name          = "${var.name}-${each.key}"
  alarm_description   = each.value.description
  namespace           = "AWS/Logs"
  metric_name         = each.value.metric
  dimensions          = { LogGroupName = aws_cloudwatch_log_group.this[0].name }
  statistic           = "Sum"
  period              = 300
  comparison_operator = "GreaterThanThreshold"
  threshold           = each.value.threshold
  evaluation_periods  = each.value.periods
  actions_enabled     = !var.muted
  alarm_actions       = var.notify
  tags                = local.tags
}

output "arn" {
  value = try(aws_cloudwatch_log_group.this[0].arn, null)
}
