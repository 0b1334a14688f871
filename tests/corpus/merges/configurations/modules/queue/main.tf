variable "name" { type = string }
variable "policy" { type = string }
variable "dead_letters" { default = true }
variable "delay" { default = 0 }
variable "visibility" { default = 60 }
variable "backlog" { default = 50 }

resource "aws_sqs_queue" "dead" {
  count                     = var.dead_letters ? 1 : 0
  name                      = "${var.name}-dead"
  message_retention_seconds = 1209600
  sqs_managed_sse_enabled   = true
}

resource "aws_sqs_queue" "live" {
  name                       = var.name
  policy                     = var.policy
  delay_seconds              = var.delay
  visibility_timeout_seconds = var.visibility
  sqs_managed_sse_enabled    = true
  redrive_policy             = var.dead_letters ? jsonencode({ deadLetterTargetArn = aws_sqs_queue.dead[0].arn, maxReceiveCount = 4 }) : null
}

resource "aws_cloudwatch_metric_alarm" "backlog" {
  alarm_name          = "${var.name}-backlog"
  namespace           = "AWS/SQS"
  metric_name         = "ApproximateNumberOfMessagesVisible"
  dimensions          = { QueueName = var.name }
  statistic           = "Sum"
  period              = 60
  evaluation_periods  = 1
  comparison_operator = "GreaterThanThreshold"
  threshold           = var.backlog
  treat_missing_data  = "ignore"
}

output "arn" { value = aws_sqs_queue.live.arn }
output "url" { value = aws_sqs_queue.live.url }
output "alarm" { value = aws_cloudwatch_metric_alarm.backlog.arn }
