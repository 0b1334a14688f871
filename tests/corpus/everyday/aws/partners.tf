variable "build" {
  type    = string
  default = "418"
}

resource "aws_cloudwatch_log_group" "access" {
  name              = "/api/partners"
  retention_in_days = 90
}

data "aws_iam_policy_document" "logs" {
  statement {
    actions   = ["logs:CreateLogStream", "logs:PutLogEvents"]
    resources = ["arn:aws:logs:eu-central-1:111122223333:log-group:/aws/lambda/partners-*"]
  }
}

module "role" {
  source  = "./modules/service_role"
  name    = "partners"
  service = "lambda.amazonaws.com"
  policy  = data.aws_iam_policy_document.logs.json
}

resource "aws_lambda_function" "api" {
  for_each      = toset(["prices", "stock"])
  function_name = "partners-${each.key}"
  role          = module.role.arn
  runtime       = "nodejs22.x"
  handler       = "${each.key}.handler"
  s3_bucket     = "shop-example-artifacts"
  s3_key        = "partners/${var.build}.zip"
  memory_size   = 512
  timeout       = 10
  environment {
    variables = {
      CACHE_SECONDS = "60"
      PAGE_SIZE     = "100"
    }
  }
}

resource "aws_apigatewayv2_api" "main" {
  name          = "partners"
  protocol_type = "HTTP"
}

resource "aws_apigatewayv2_integration" "prices" {
  api_id                 = aws_apigatewayv2_api.main.id
  integration_type       = "AWS_PROXY"
  integration_uri        = aws_lambda_function.api["prices"].invoke_arn
  payload_format_version = "2.0"
  timeout_milliseconds   = 10000
}

resource "aws_apigatewayv2_route" "prices" {
  api_id             = aws_apigatewayv2_api.main.id
  route_key          = "GET /prices"
  authorization_type = "AWS_IAM"
  target             = "integrations/${aws_apigatewayv2_integration.prices.id}"
}

resource "aws_apigatewayv2_stage" "live" {
  api_id      = aws_apigatewayv2_api.main.id
  name        = "live"
  auto_deploy = true
  default_route_settings {
    throttling_burst_limit = 100
    throttling_rate_limit  = 50
  }
  access_log_settings {
    destination_arn = aws_cloudwatch_log_group.access.arn
    format          = "$context.requestId $context.status"
  }
}

resource "aws_lambda_permission" "api" {
  statement_id  = "api"
  action        = "lambda:InvokeFunction"
  function_name = aws_lambda_function.api["prices"].function_name
  principal     = "apigateway.amazonaws.com"
  source_arn    = "${aws_apigatewayv2_api.main.execution_arn}/*/*"
}

output "endpoint" {
  value = aws_apigatewayv2_stage.live.invoke_url
}
