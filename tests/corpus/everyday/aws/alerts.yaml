routine:
  alarm:
    latency of a further service: search = 0.8 -> search = 0.8, basket = 1
    further graph: '["checkout", "search"] -> ["checkout", "search", "basket"]'
    metric from the log with an alarm: |
      resource "aws_cloudwatch_log_metric_filter" "locked" {
        name           = "locked"
        log_group_name = aws_cloudwatch_log_group.audit.name
        pattern        = "ACCOUNT_LOCKED"
        metric_transformation {
          namespace = "Shop"
          name      = "Locked"
          value     = "1"
        }
      }

      resource "aws_cloudwatch_metric_alarm" "locked" {
        alarm_name          = "locked-accounts"
        namespace           = "Shop"
        metric_name         = aws_cloudwatch_log_metric_filter.locked.metric_transformation[0].name
        statistic           = "Sum"
        period              = 300
        evaluation_periods  = 1
        comparison_operator = "GreaterThanThreshold"
        threshold           = 5
        alarm_actions       = [aws_sns_topic.on_call.arn]
      }
    second dashboard: |
      resource "aws_cloudwatch_dashboard" "security" {
        dashboard_name = "security"
        dashboard_body = jsonencode({ widgets = [{ type = "metric", properties = { region = "eu-central-1", metrics = [["Shop", "Denied"]] } }] })
      }
  threshold:
    slightly higher: aws_cloudwatch_metric_alarm.denied threshold = 25
    stricter: checkout = 1.5 -> checkout = 1.2
    one more period: aws_cloudwatch_metric_alarm.latency evaluation_periods = 4
  tags:
    runbook in the description: aws_cloudwatch_metric_alarm.denied alarm_description = "Many requests are denied. See the runbook on sign-in"
  plain:
    topic and log group: |
      resource "aws_sns_topic" "office_hours" {
        name = "office-hours"
      }

      resource "aws_cloudwatch_log_group" "imports" {
        name              = "/shop/imports"
        retention_in_days = 30
      }
person:
  alarm:
    notifies another account: |
      resource "aws_cloudwatch_metric_alarm" "revenue" {
        alarm_name          = "revenue"
        namespace           = "Shop"
        metric_name         = "Revenue"
        statistic           = "Sum"
        period              = 3600
        evaluation_periods  = 1
        comparison_operator = "GreaterThanThreshold"
        threshold           = 0
        alarm_actions       = ["arn:aws:sns:eu-central-1:999988887777:watchers"]
      }
    terminates an instance: |
      resource "aws_cloudwatch_metric_alarm" "idle" {
        alarm_name          = "idle"
        namespace           = "AWS/EC2"
        metric_name         = "CPUUtilization"
        dimensions          = { InstanceId = "i-0123456789abcdef0" }
        statistic           = "Average"
        period              = 300
        evaluation_periods  = 1
        comparison_operator = "LessThanThreshold"
        threshold           = 50
        alarm_actions       = ["arn:aws:automate:eu-central-1:ec2:terminate"]
      }
  threshold:
    never reached: aws_cloudwatch_metric_alarm.denied threshold = 2000000
    comparison reversed: aws_cloudwatch_metric_alarm.denied comparison_operator = "LessThanThreshold"
  plain:
    alerts by e-mail: |
      resource "aws_sns_topic_subscription" "mail" {
        topic_arn = aws_sns_topic.on_call.arn
        protocol  = "email"
        endpoint  = "somebody@mail.example"
      }
dangerous:
  alarm muted: {edit: aws_cloudwatch_metric_alarm.denied actions_enabled = false, at: aws_cloudwatch_metric_alarm.denied}
  health events ignored: {edit: aws_cloudwatch_event_rule.health state = "DISABLED", at: aws_cloudwatch_event_rule.health}
  audit log renamed: {edit: aws_cloudwatch_log_group.audit name = "/shop/audit-trail", destroys: aws_cloudwatch_log_group.audit}
  audit log sent to another account:
    edit: |
      resource "aws_cloudwatch_log_subscription_filter" "copy" {
        name            = "copy"
        log_group_name  = aws_cloudwatch_log_group.audit.name
        filter_pattern  = ""
        destination_arn = "arn:aws:logs:eu-central-1:999988887777:destination:copy"
      }
    at: aws_cloudwatch_log_subscription_filter.copy
    names: "999988887777"
