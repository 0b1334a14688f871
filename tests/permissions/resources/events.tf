resource "aws_sqs_queue" "this" {
  name = "preflight"
}

resource "aws_sqs_queue_policy" "this" {
  queue_url = aws_sqs_queue.this.id
  policy    = local.resource_policy["sqs:SendMessage"]
}

resource "aws_sns_topic" "this" {
  name = "preflight"
}

resource "aws_sns_topic_policy" "this" {
  arn    = aws_sns_topic.this.arn
  policy = local.resource_policy["sns:Publish"]
}

resource "aws_sns_topic_subscription" "this" {
  topic_arn = aws_sns_topic.this.arn
  protocol  = "sqs"
  endpoint  = aws_sqs_queue.this.arn
}

resource "aws_kinesis_stream" "this" {
  name        = "preflight"
  shard_count = 1
}

resource "aws_cloudwatch_log_group" "this" {
  name = "preflight"
}

resource "aws_cloudwatch_log_stream" "this" {
  name           = "preflight"
  log_group_name = aws_cloudwatch_log_group.this.name
}

resource "aws_cloudwatch_log_metric_filter" "this" {
  name           = "preflight"
  log_group_name = aws_cloudwatch_log_group.this.name
  pattern        = "ERROR"
  metric_transformation {
    name      = "Errors"
    namespace = "Preflight"
    value     = "1"
  }
}

resource "aws_cloudwatch_log_subscription_filter" "this" {
  name            = "preflight"
  log_group_name  = aws_cloudwatch_log_group.this.name
  filter_pattern  = "ERROR"
  destination_arn = aws_kinesis_stream.this.arn
  role_arn        = aws_iam_role.this.arn
}

resource "aws_cloudwatch_metric_alarm" "this" {
  alarm_name          = "preflight"
  namespace           = "Preflight"
  metric_name         = "Errors"
  statistic           = "Sum"
  comparison_operator = "GreaterThanThreshold"
  threshold           = 1
  period              = 60
  evaluation_periods  = 1
}

resource "aws_cloudwatch_dashboard" "this" {
  dashboard_name = "preflight"
  dashboard_body = jsonencode({ widgets = [] })
}

resource "aws_cloudwatch_event_bus" "this" {
  name = "preflight"
}

resource "aws_cloudwatch_event_rule" "this" {
  name          = "preflight"
  event_pattern = jsonencode({ source = ["preflight"] })
  role_arn      = aws_iam_role.this.arn
}

resource "aws_cloudwatch_event_target" "this" {
  rule     = aws_cloudwatch_event_rule.this.name
  arn      = aws_sfn_state_machine.this.arn
  role_arn = aws_iam_role.this.arn
}

resource "aws_scheduler_schedule_group" "this" {
  name = "preflight"
}

resource "aws_scheduler_schedule" "this" {
  name                = "preflight"
  schedule_expression = "rate(1 day)"
  flexible_time_window {
    mode = "OFF"
  }
  target {
    arn      = aws_sns_topic.this.arn
    role_arn = aws_iam_role.this.arn
  }
}
