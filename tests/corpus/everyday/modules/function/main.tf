variable "create" {
  type    = bool
  default = true
}

variable "name" {
  type = string
}

variable "tags" {
  type    = map(string)
  default = {}
}

variable "archive" {
  type    = object({ bucket = string, key = string, version = optional(string) })
  default = null
}

variable "image" {
  type    = string
  default = null
}

variable "build_command" {
  type    = string
  default = null
}

variable "publish" {
  type    = bool
  default = false
}

variable "memory" {
  type    = number
  default = 256
}

variable "timeout" {
  type    = number
  default = 10
}

variable "concurrency" {
  type    = number
  default = -1
}

variable "layers" {
  type    = list(string)
  default = null
}

variable "role_arn" {
  type    = string
  default = null
}

variable "environment" {
  type    = map(string)
  default = {}
}

variable "callers" {
  type    = map(object({ principal = string, source_arn = optional(string) }))
  default = {}
}

variable "url_authorization" {
  type    = string
  default = null
}

variable "log_days" {
  type    = number
  default = 30
}

locals {
  create   = var.create
  own_role = local.create && var.role_arn == null
  zipped   = var.image == null
  tags     = merge({ Module = "function" }, var.tags)
}

resource "terraform_data" "build" {
  count            = local.create && var.build_command != null ? 1 : 0
  triggers_replace = [var.archive]
  provisioner "local-exec" {
    command = var.build_command
  }
}

resource "terraform_data" "archive" {
  count            = local.create && local.zipped ? 1 : 0
  triggers_replace = [var.archive.key]
}

resource "aws_iam_role" "this" {
  count = local.own_role ? 1 : 0
  name  = var.name
  tags  = local.tags
  assume_role_policy = jsonencode({
    Version   = "2012-10-17"
    Statement = [{ Effect = "Allow", Action = "sts:AssumeRole", Principal = { Service = "lambda.amazonaws.com" } }]
  })
}

resource "aws_cloudwatch_log_group" "this" {
  count             = local.create ? 1 : 0
  name              = "/aws/lambda/${var.name}"
  retention_in_days = var.log_days
  tags              = local.tags
}

data "aws_iam_policy_document" "logs" {
  count = local.own_role ? 1 : 0
  statement {
    actions   = ["logs:CreateLogStream", "logs:PutLogEvents"]
    resources = ["${aws_cloudwatch_log_group.this[0].arn}:*"]
  }
}

resource "aws_iam_role_policy" "logs" {
  count  = local.own_role ? 1 : 0
  name   = "logs"
  role   = aws_iam_role.this[0].name
  policy = data.aws_iam_policy_document.logs[0].json
}

resource "aws_lambda_function" "this" {
  count                          = local.create ? 1 : 0
  function_name                  = var.name
  role                           = local.own_role ? aws_iam_role.this[0].arn : var.role_arn
  package_type                   = local.zipped ? "Zip" : "Image"
  runtime                        = local.zipped ? "nodejs22.x" : null
  handler                        = local.zipped ? "prices.handler" : null
  image_uri                      = var.image
  s3_bucket                      = try(var.archive.bucket, null)
  s3_key                         = try(var.archive.key, null)
  s3_object_version              = try(var.archive.version, null)
  publish                        = var.publish
  memory_size                    = var.memory
  timeout                        = var.timeout
  reserved_concurrent_executions = var.concurrency
  layers                         = var.layers
  tags                           = local.tags
  dynamic "environment" {
    for_each = length(var.environment) > 0 ? [var.environment] : []
    content {
      variables = environment.value
    }
  }
  depends_on = [terraform_data.build, terraform_data.archive, aws_cloudwatch_log_group.this]
}

resource "aws_lambda_alias" "live" {
  count            = local.create && var.publish ? 1 : 0
  name             = "live"
  function_name    = aws_lambda_function.this[0].function_name
  function_version = aws_lambda_function.this[0].version
}

resource "aws_lambda_permission" "version" {
  for_each            = local.create && var.publish ? var.callers : {}
  statement_id_prefix = each.key
  action              = "lambda:InvokeFunction"
  function_name       = aws_lambda_function.this[0].function_name
  qualifier           = aws_lambda_function.this[0].version
  principal           = each.value.principal
  source_arn          = each.value.source_arn
  lifecycle {
    create_before_destroy = true
  }
}

resource "aws_lambda_function_url" "this" {
  count              = local.create && var.url_authorization != null ? 1 : 0
  function_name      = aws_lambda_function.this[0].function_name
  authorization_type = var.url_authorization
}

output "arn" {
  value = try(aws_lambda_function.this[0].arn, null)
}
