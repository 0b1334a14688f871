# The objects that the documents refer to. All are new, so their ARNs, ids and URLs are unknown in the plan.

provider "aws" {
  region            = "eu-central-1"
  s3_use_path_style = true
  max_retries       = 1
}

provider "aws" {
  alias       = "ireland"
  region      = "eu-west-1"
  max_retries = 1
}

variable "stage" {
  type    = string
  default = "test"
}

data "aws_caller_identity" "this" {}
data "aws_partition" "this" {}
data "aws_region" "this" {}

locals {
  account = data.aws_caller_identity.this.account_id
  trust   = jsonencode({ Version = "2012-10-17", Statement = [{ Effect = "Allow", Action = "sts:AssumeRole", Principal = { Service = "lambda.amazonaws.com" } }] })
}

resource "random_id" "suffix" { byte_length = 4 }
resource "random_pet" "name" {}
resource "random_uuid" "external" {}
resource "random_string" "suffix" {
  length  = 6
  special = false
  upper   = false
}

resource "aws_s3_bucket" "data" { bucket = "shop-${var.stage}-data" }
resource "aws_s3_bucket" "prefixed" { bucket_prefix = "shop-logs-" }
resource "aws_s3_bucket" "random" { bucket = "shop-${random_id.suffix.hex}" }
resource "aws_s3_bucket" "nameless" {}
resource "aws_s3_bucket" "shard" {
  count  = 2
  bucket = "shop-shard-${count.index}"
}
resource "aws_s3_object" "settings" {
  bucket  = aws_s3_bucket.data.id
  key     = "app/settings.json"
  content = "{}"
}

resource "aws_sqs_queue" "jobs" { name = "jobs" }
resource "aws_sqs_queue" "fifo" {
  name_prefix = "ordered-"
  fifo_queue  = true
}
resource "aws_sqs_queue" "lane" {
  for_each = toset(["fast", "slow"])
  name     = "lane-${each.key}"
}

resource "aws_sns_topic" "alerts" { name = "alerts" }
resource "aws_sns_topic" "pet" { name = random_pet.name.id }
resource "aws_sns_topic" "aliased" {
  provider = aws.ireland
  name     = "far"
}
resource "aws_sns_topic" "regional" {
  region = "us-west-2"
  name   = "farther"
}

resource "aws_kms_key" "data" {}
resource "aws_kms_alias" "data" {
  name          = "alias/shop"
  target_key_id = aws_kms_key.data.key_id
}

resource "aws_iam_role" "app" {
  name               = "app"
  assume_role_policy = local.trust
}
resource "aws_iam_role" "pathed" {
  name_prefix        = "batch-"
  path               = "/service/jobs/"
  assume_role_policy = local.trust
}
resource "aws_iam_user" "ci" {
  name = "ci"
  path = "/robots/"
}
resource "aws_iam_group" "staff" { name = "staff" }
resource "aws_iam_instance_profile" "app" { name = "app" }
resource "aws_iam_openid_connect_provider" "ci" {
  url             = "https://ci.example.com/issuer"
  client_id_list  = ["sts.amazonaws.com"]
  thumbprint_list = ["0123456789012345678901234567890123456789"]
}

resource "aws_dynamodb_table" "orders" {
  name             = "orders"
  billing_mode     = "PAY_PER_REQUEST"
  hash_key         = "id"
  stream_enabled   = true
  stream_view_type = "NEW_IMAGE"
  attribute {
    name = "id"
    type = "S"
  }
}

data "archive_file" "code" {
  type                    = "zip"
  source_content          = "def handler(event, context): pass"
  source_content_filename = "index.py"
  output_path             = "${path.module}/code.zip"
}
resource "aws_lambda_function" "worker" {
  function_name = "worker"
  role          = aws_iam_role.app.arn
  runtime       = "python3.12"
  handler       = "index.handler"
  filename      = data.archive_file.code.output_path
  publish       = true
}
resource "aws_lambda_alias" "live" {
  name             = "live"
  function_name    = aws_lambda_function.worker.function_name
  function_version = aws_lambda_function.worker.version
}
resource "aws_lambda_layer_version" "shared" {
  layer_name = "shared"
  filename   = data.archive_file.code.output_path
}

resource "aws_cloudwatch_log_group" "app" { name = "/shop/app" }
resource "aws_cloudwatch_log_group" "aliased" {
  provider    = aws.ireland
  name_prefix = "/shop/far-"
}
resource "aws_cloudwatch_log_stream" "audit" {
  name           = "audit"
  log_group_name = aws_cloudwatch_log_group.app.name
}
resource "aws_ecr_repository" "web" { name = "shop/web" }
resource "aws_secretsmanager_secret" "token" { name = "shop/token" }
resource "aws_secretsmanager_secret" "prefixed" { name_prefix = "shop-" }
resource "aws_ssm_parameter" "flag" {
  for_each = { nested = "/shop/flag", flat = "flag" }
  name     = each.value
  type     = "String"
  value    = "on"
}

resource "aws_cloudwatch_event_bus" "shop" { name = "shop" }
resource "aws_cloudwatch_event_rule" "nightly" {
  name                = "nightly"
  schedule_expression = "rate(1 day)"
}
resource "aws_cloudwatch_event_rule" "orders" {
  name           = "orders"
  event_bus_name = aws_cloudwatch_event_bus.shop.name
  event_pattern  = jsonencode({ source = ["shop"] })
}
resource "aws_scheduler_schedule_group" "shop" { name = "shop" }
resource "aws_kinesis_stream" "clicks" {
  name        = "clicks"
  shard_count = 1
}
resource "aws_sfn_activity" "pack" { name = "pack" }
resource "aws_sfn_state_machine" "fulfil" {
  name       = "fulfil"
  role_arn   = aws_iam_role.app.arn
  definition = jsonencode({ StartAt = "End", States = { End = { Type = "Succeed" } } })
}
resource "aws_ecs_cluster" "shop" { name = "shop" }
resource "aws_efs_file_system" "shared" {}
resource "aws_api_gateway_rest_api" "shop" { name = "shop" }
resource "aws_apigatewayv2_api" "shop" {
  name          = "shop"
  protocol_type = "HTTP"
}
resource "aws_cognito_user_pool" "customers" { name = "customers" }
resource "aws_athena_workgroup" "reports" { name = "reports" }
resource "aws_glue_catalog_database" "lake" { name = "lake" }
resource "aws_backup_vault" "shop" { name = "shop" }

resource "aws_vpc" "main" { cidr_block = "10.0.0.0/16" }
resource "aws_subnet" "private" {
  count      = 2
  vpc_id     = aws_vpc.main.id
  cidr_block = cidrsubnet(aws_vpc.main.cidr_block, 8, count.index)
}
resource "aws_security_group" "app" { vpc_id = aws_vpc.main.id }
resource "aws_eip" "office" {}
resource "aws_vpc_endpoint" "s3" {
  vpc_id       = aws_vpc.main.id
  service_name = "com.amazonaws.eu-central-1.s3"
}
