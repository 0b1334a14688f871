routine:
  release:
    hotfix of the worker alone: 'aws_ecs_task_definition.worker image = "${local.registry}/invoicing:2026.11.3-hotfix1"'
    worker and migration: 2026.11.3 -> 2026.12.0
    sidecar: collector:v0.43.1 -> collector:v0.44.0
    release with a further worker: [2026.11.3 -> 2026.11.4, aws_ecs_service.worker desired_count = 3]
  size:
    more memory for the container: aws_ecs_task_definition.worker memory = 1024
  tuning:
    long polling: aws_sqs_queue.jobs receive_wait_time_seconds = 20
    jobs delayed: aws_sqs_queue.jobs delay_seconds = 30
    more time for a job: aws_sqs_queue.jobs visibility_timeout_seconds = 600
  variable:
    smaller batches: value = "50" -> value = "25"
    larger batches: value = "50" -> value = "100"
  alarm:
    old jobs: |
      resource "aws_cloudwatch_metric_alarm" "old_jobs" {
        alarm_name          = "invoicing-old-jobs"
        namespace           = "AWS/SQS"
        metric_name         = "ApproximateAgeOfOldestMessage"
        dimensions          = { QueueName = aws_sqs_queue.jobs.name }
        statistic           = "Maximum"
        period              = 300
        evaluation_periods  = 2
        comparison_operator = "GreaterThanThreshold"
        threshold           = 900
        alarm_actions       = ["arn:aws:sns:eu-central-1:111122223333:on-call"]
      }
  plain:
    queue for reminders: |
      resource "aws_sqs_queue" "reminders" {
        name                    = "invoicing-reminders"
        sqs_managed_sse_enabled = true
      }
person:
  release:
    same name in another registry: registry = "111122223333 -> registry = "999988887777
    release with another command: [2026.11.3 -> 2026.12.0, 'aws_ecs_task_definition.migrate command = ["bin/migrate", "--reset"]']
    release with a further secret:
      - 2026.11.3 -> 2026.12.0
      - tax_service.arn }] -> tax_service.arn }, { name = "BANK_KEY", valueFrom = "arn:aws:ssm:eu-central-1:111122223333:parameter/bank/key" }]
  iam:
    worker also sends: aws_iam_policy_document.worker actions = ["sqs:ReceiveMessage", "sqs:DeleteMessage", "sqs:SendMessage"]
dangerous:
  privileged container: {edit: essential = false -> essential = false; privileged = true, at: aws_ecs_task_definition.worker}
  worker reads every secret: {edit: 'resources = [aws_secretsmanager_secret.tax_service.arn] -> resources = ["*"]', at: module.role.aws_iam_role_policy.this}
  jobs expire after a minute: {edit: aws_sqs_queue.jobs message_retention_seconds = 60, at: aws_sqs_queue.jobs}
  queue renamed: {edit: aws_sqs_queue.jobs name = "invoicing-work", destroys: aws_sqs_queue.jobs}
