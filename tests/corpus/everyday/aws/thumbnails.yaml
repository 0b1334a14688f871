routine:
  release:
    next image: thumbnails:3.8.1 -> thumbnails:3.9.0
    image by digest: thumbnails:3.8.1 -> thumbnails@sha256:7c1f0b6e5d2a49388e0f4a7b91c3d5e6f8a2b4c6d8e0f1a3b5c7d9e1f2a4b6c8
    image with more memory: [thumbnails:3.8.1 -> thumbnails:4.0.0, aws_lambda_function.resize memory_size = 1536]
  size:
    less memory: aws_lambda_function.resize memory_size = 768
    more temporary storage: aws_lambda_function.resize size = 1024
  tuning:
    two minutes: aws_lambda_function.resize timeout = 120
  variable:
    log level set: QUALITY     = "80" -> QUALITY = "80"; LOG_LEVEL = "warn"
    better quality: aws_lambda_function.resize QUALITY = "85"
  retention:
    logs kept for a month: aws_cloudwatch_log_group.resize retention_in_days = 30
  alarm:
    errors and throttles: |
      resource "aws_cloudwatch_metric_alarm" "resize" {
        for_each            = toset(["Errors", "Throttles"])
        alarm_name          = "thumbnails-${lower(each.key)}"
        namespace           = "AWS/Lambda"
        metric_name         = each.key
        dimensions          = { FunctionName = aws_lambda_function.resize.function_name }
        statistic           = "Sum"
        period              = 60
        evaluation_periods  = 5
        comparison_operator = "GreaterThanThreshold"
        threshold           = 0
        treat_missing_data  = "notBreaching"
        alarm_actions       = ["arn:aws:sns:eu-central-1:111122223333:on-call"]
      }
person:
  secret:
    another license key: variable.license_key default = "made-up-license-b7793e"
    release with another license key: [thumbnails:3.8.1 -> thumbnails:3.9.0, variable.license_key default = "made-up-license-b7793e"]
  size:
    ten times the memory: aws_lambda_function.resize memory_size = 10240
  release:
    image of a repository with a longer name: thumbnails:3.8.1 -> thumbnails/fork:3.8.1
dangerous:
  function cannot run: {edit: aws_lambda_function.resize reserved_concurrent_executions = 0, at: aws_lambda_function.resize}
  no versions of uploads: {edit: module.uploads versioning = false, at: module.uploads.aws_s3_bucket_versioning.this}
  address without sign-in:
    edit: |
      resource "aws_lambda_function_url" "resize" {
        function_name      = aws_lambda_function.resize.function_name
        authorization_type = "NONE"
      }
    at: aws_lambda_function_url.resize
  another account invokes:
    edit: |
      resource "aws_lambda_permission" "partner" {
        action        = "lambda:InvokeFunction"
        function_name = aws_lambda_function.resize.function_name
        principal     = "999988887777"
      }
    at: aws_lambda_permission.partner
    names: "999988887777"
