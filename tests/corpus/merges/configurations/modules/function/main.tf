variable "name" { type = string }
variable "policies" { type = map(string) }
variable "handler" { default = "main.handle" }
variable "settings" { default = {} }
variable "queues" { default = [] }
variable "stream" { default = null }
variable "network" { default = null }

resource "aws_iam_role" "function" {
  name               = "${var.name}-role"
  assume_role_policy = templatefile("${path.module}/trust.json.tpl", { service = "lambda" })
}

resource "aws_iam_policy" "own" {
  for_each = var.policies
  name     = "${var.name}-${each.key}"
  policy   = each.value
}

resource "aws_iam_role_policy_attachment" "own" {
  for_each   = var.policies
  role       = aws_iam_role.function.name
  policy_arn = aws_iam_policy.own[each.key].arn
}

resource "aws_iam_role_policy_attachment" "network" {
  count      = var.network == null ? 0 : 1
  role       = aws_iam_role.function.name
  policy_arn = "arn:aws:iam::aws:policy/service-role/AWSLambdaVPCAccessExecutionRole"
}

resource "aws_lambda_function" "code" {
  function_name = var.name
  role          = aws_iam_role.function.arn
  runtime       = "python3.12"
  handler       = var.handler
  s3_bucket     = "shop-example-artifacts"
  s3_key        = "partners/418.zip"
  timeout       = 60
  tags          = { Name = var.name }
  environment {
    variables = merge({ STAGE = "prod" }, var.settings)
  }
  dynamic "vpc_config" {
    for_each = var.network[*]
    content {
      subnet_ids         = vpc_config.value.subnets
      security_group_ids = vpc_config.value.groups
    }
  }
}

resource "aws_cloudwatch_log_group" "output" {
  name              = "/aws/lambda/${aws_lambda_function.code.function_name}"
  retention_in_days = 30
}

resource "aws_lambda_event_source_mapping" "queue" {
  for_each         = toset(var.queues)
  function_name    = aws_lambda_function.code.arn
  event_source_arn = each.key
}

resource "aws_lambda_event_source_mapping" "stream" {
  count             = var.stream == null ? 0 : 1
  function_name     = aws_lambda_function.code.arn
  event_source_arn  = var.stream.arn
  starting_position = "LATEST"
  batch_size        = 10
  dynamic "destination_config" {
    for_each = try(var.stream.failures, [])
    content {
      on_failure {
        destination_arn = destination_config.value
      }
    }
  }
}

output "arn" { value = aws_lambda_function.code.arn }
output "role" { value = aws_iam_role.function.arn }
output "timeout" { value = aws_lambda_function.code.timeout }
