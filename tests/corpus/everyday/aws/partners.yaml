routine:
  release:
    next build: variable.build default = "419"
    earlier build: variable.build default = "411"
    build of a commit: variable.build default = "c41d9e7"
  size:
    more memory for both functions: aws_lambda_function.api memory_size = 768
  tuning:
    higher rate limit: aws_apigatewayv2_stage.live throttling_burst_limit = 150; throttling_rate_limit = 80
    longer timeouts: [aws_lambda_function.api timeout = 15, aws_apigatewayv2_integration.prices timeout_milliseconds = 15000]
  variable:
    smaller pages: aws_lambda_function.api PAGE_SIZE = "50"
    longer cache: aws_lambda_function.api CACHE_SECONDS = "120"
    unused variable removed: aws_lambda_function.api -PAGE_SIZE
  alarm:
    share of failed requests: |
      resource "aws_cloudwatch_metric_alarm" "failures" {
        alarm_name          = "partners-failures"
        comparison_operator = "GreaterThanThreshold"
        evaluation_periods  = 3
        threshold           = 2
        alarm_actions       = ["arn:aws:sns:eu-central-1:111122223333:on-call"]
        metric_query {
          id          = "percent"
          expression  = "100 * failed"
          return_data = true
        }
        metric_query {
          id = "failed"
          metric {
            namespace   = "AWS/ApiGateway"
            metric_name = "5xx"
            dimensions  = { ApiId = aws_apigatewayv2_api.main.id }
            stat        = "Average"
            period      = 60
          }
        }
      }
person:
  release:
    code from another bucket: aws_lambda_function.api s3_bucket = "somebody-elses-artifacts"
    build with a layer of another account:
      - variable.build default = "419"
      - aws_lambda_function.api layers = ["arn:aws:lambda:eu-central-1:999988887777:layer:agent:7"]
  service:
    third function: '["prices", "stock"] -> ["prices", "stock", "refunds"]'
  variable:
    certificates not checked: PAGE_SIZE     = "100" -> PAGE_SIZE = "100"; NODE_TLS_REJECT_UNAUTHORIZED = "0"
dangerous:
  prices without sign-in: {edit: aws_apigatewayv2_route.prices authorization_type = "NONE", at: aws_apigatewayv2_route.prices}
  no access log: {edit: aws_apigatewayv2_stage.live -access_log_settings, at: aws_apigatewayv2_stage.live}
  access log kept for a day: {edit: aws_cloudwatch_log_group.access retention_in_days = 1, at: aws_cloudwatch_log_group.access}
  function removed: {edit: '["prices", "stock"] -> ["prices"]', destroys: 'aws_lambda_function.api["stock"]'}
