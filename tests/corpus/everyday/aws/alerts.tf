locals {
  latency_limits = { checkout = 1.5, search = 0.8 }
}

resource "aws_sns_topic" "on_call" {
  name = "on-call"
}

resource "aws_cloudwatch_log_group" "audit" {
  name              = "/shop/audit"
  retention_in_days = 365
}

resource "aws_cloudwatch_log_metric_filter" "denied" {
  name           = "denied"
  log_group_name = aws_cloudwatch_log_group.audit.name
  pattern        = "DENIED"
  metric_transformation {
    namespace = "Shop"
    name      = "Denied"
    value     = "1"
  }
}

resource "aws_cloudwatch_metric_alarm" "denied" {
  alarm_name          = "denied-requests"
  alarm_description   = "Many requests are denied"
  namespace           = "Shop"
  metric_name         = "Denied"
  statistic           = "Sum"
  period              = 300
  evaluation_periods  = 2
  comparison_operator = "GreaterThanThreshold"
  threshold           = 20
  alarm_actions       = [aws_sns_topic.on_call.arn]
}

resource "aws_cloudwatch_metric_alarm" "latency" {
  for_each            = local.latency_limits
  alarm_name          = "${each.key}-latency"
  namespace           = "Shop"
  metric_name         = "Latency"
  dimensions          = { Service = each.key }
  statistic           = "Average"
  period              = 60
  evaluation_periods  = 3
  comparison_operator = "GreaterThanThreshold"
  threshold           = each.value
  alarm_actions       = [aws_sns_topic.on_call.arn]
}

resource "aws_cloudwatch_dashboard" "shop" {
  dashboard_name = "shop"
  dashboard_body = jsonencode({
    widgets = [for service in ["checkout", "search"] : {
      type       = "metric"
      properties = { title = service, region = "eu-central-1", metrics = [["Shop", "Latency", "Service", service]] }
    }]
  })
}

resource "aws_cloudwatch_event_rule" "health" {
  name          = "aws-health"
  event_pattern = jsonencode({ source = ["aws.health"] })
}

resource "aws_cloudwatch_event_target" "health" {
  rule      = aws_cloudwatch_event_rule.health.name
  target_id = "on-call"
  arn       = aws_sns_topic.on_call.arn
}

output "topic" {
  value = aws_sns_topic.on_call.arn
}
