variable "image_digest" {
  type    = string
  default = "sha256:0d5b3c7a9e1f42668a4c2e0b7d9f1a3c5e7b9d1f3a5c7e9b1d3f5a7c9e1b3d5f"
}

resource "aws_kinesis_stream" "clicks" {
  name             = "clicks"
  shard_count      = 2
  retention_period = 48
}

data "aws_iam_policy_document" "report" {
  statement {
    actions   = ["kinesis:GetRecords", "kinesis:GetShardIterator"]
    resources = [aws_kinesis_stream.clicks.arn]
  }
}

module "role" {
  source  = "./modules/service_role"
  name    = "reports"
  service = "lambda.amazonaws.com"
  policy  = data.aws_iam_policy_document.report.json
}

resource "aws_lambda_function" "report" {
  function_name = "reports"
  role          = module.role.arn
  package_type  = "Image"
  image_uri     = "111122223333.dkr.ecr.eu-central-1.amazonaws.com/reports@${var.image_digest}"
  memory_size   = 2048
  timeout       = 300
  environment {
    variables = {
      APP_VERSION = "5.0.2"
      NEW_LAYOUT  = "false"
    }
  }
}

resource "aws_cloudwatch_event_rule" "nightly" {
  name                = "reports-nightly"
  schedule_expression = "cron(30 1 * * ? *)"
}

resource "aws_cloudwatch_event_target" "nightly" {
  rule      = aws_cloudwatch_event_rule.nightly.name
  target_id = "report"
  arn       = aws_lambda_function.report.arn
}

resource "aws_lambda_permission" "nightly" {
  statement_id  = "nightly"
  action        = "lambda:InvokeFunction"
  function_name = aws_lambda_function.report.function_name
  principal     = "events.amazonaws.com"
  source_arn    = aws_cloudwatch_event_rule.nightly.arn
}

resource "aws_route53_zone" "reports" {
  name = "reports.shop.example"
}

resource "aws_route53_record" "portal" {
  zone_id = aws_route53_zone.reports.zone_id
  name    = "portal.reports.shop.example"
  type    = "CNAME"
  ttl     = 300
  records = ["storefront.shop.example"]
}
