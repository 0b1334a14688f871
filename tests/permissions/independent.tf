# Each resource has a different create action and refers to no other, so one apply attempts them all.
# Their parents do not exist: IAM denies a call before the service looks for the parent.

locals {
  policy = jsonencode({ Version = "2012-10-17", Statement = [{ Effect = "Allow", Action = "s3:GetObject", Resource = "arn:aws:s3:::preflight/*" }] })
  trust  = jsonencode({ Version = "2012-10-17", Statement = [{ Effect = "Allow", Action = "sts:AssumeRole", Principal = { Service = "lambda.amazonaws.com" } }] })
}

resource "aws_iam_role" "this" {
  name               = "preflight"
  assume_role_policy = local.trust
}

resource "aws_iam_policy" "this" {
  name   = "preflight"
  policy = local.policy
}

resource "aws_iam_role_policy" "this" {
  role   = "parent"
  policy = local.policy
}

resource "aws_iam_role_policy_attachment" "this" {
  role       = "parent"
  policy_arn = "arn:aws:iam::111122223333:policy/parent"
}

resource "aws_iam_user" "this" {
  name = "preflight"
}

resource "aws_iam_user_policy" "this" {
  user   = "parent"
  policy = local.policy
}

resource "aws_iam_group" "this" {
  name = "preflight"
}

resource "aws_iam_group_policy" "this" {
  group  = "parent"
  policy = local.policy
}

resource "aws_iam_openid_connect_provider" "this" {
  url            = "https://issuer.example"
  client_id_list = ["preflight"]
}

resource "aws_kms_key" "this" {}

resource "aws_secretsmanager_secret" "this" {
  name = "preflight"
}

resource "aws_ssm_parameter" "this" {
  name  = "preflight"
  type  = "String"
  value = "example"
}

resource "aws_cognito_user_pool" "this" {
  name = "preflight"
}

resource "aws_s3_bucket" "this" {
  bucket = "preflight"
}

resource "aws_db_parameter_group" "this" {
  name   = "preflight"
  family = "postgres16"
}

resource "aws_ecr_repository" "this" {
  name = "preflight"
}

resource "aws_ecr_lifecycle_policy" "this" {
  repository = "parent"
  policy = jsonencode({
    rules = [{ rulePriority = 1, action = { type = "expire" }, selection = { tagStatus = "any", countType = "imageCountMoreThan", countNumber = 9 } }]
  })
}

resource "aws_efs_file_system" "this" {}

resource "aws_sqs_queue" "this" {
  name = "preflight"
}

resource "aws_sns_topic" "this" {
  name = "preflight"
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
  log_group_name = "parent"
}

resource "aws_cloudwatch_log_metric_filter" "this" {
  name           = "preflight"
  log_group_name = "parent"
  pattern        = "ERROR"
  metric_transformation {
    name      = "Errors"
    namespace = "Preflight"
    value     = "1"
  }
}

resource "aws_cloudwatch_event_bus" "this" {
  name = "preflight"
}

resource "aws_cloudwatch_event_rule" "this" {
  name          = "preflight"
  event_pattern = jsonencode({ source = ["preflight"] })
}

resource "aws_scheduler_schedule_group" "this" {
  name = "preflight"
}

resource "aws_lambda_alias" "this" {
  name             = "preflight"
  function_name    = "parent"
  function_version = "$LATEST"
}

resource "aws_lambda_permission" "this" {
  function_name = "parent"
  action        = "lambda:InvokeFunction"
  principal     = "sns.amazonaws.com"
}

resource "aws_ecs_cluster" "this" {
  name = "preflight"
}

resource "aws_ecs_task_definition" "this" {
  family                = "preflight"
  container_definitions = jsonencode([{ name = "web", image = "web:1", memory = 128 }])
}

resource "aws_sfn_activity" "this" {
  name = "preflight"
}

resource "aws_launch_template" "this" {
  name          = "preflight"
  instance_type = "t3.micro"
}

resource "aws_ebs_volume" "this" {
  availability_zone = "eu-central-1a"
  size              = 1
}

resource "aws_apigatewayv2_api" "this" {
  name          = "preflight"
  protocol_type = "HTTP"
}

resource "aws_vpc" "this" {
  cidr_block = "10.0.0.0/16"
}

resource "aws_subnet" "this" {
  vpc_id     = "vpc-0123456789abcdef0"
  cidr_block = "10.0.1.0/24"
}

resource "aws_eip" "this" {
  domain = "vpc"
}

resource "aws_route_table" "this" {
  vpc_id = "vpc-0123456789abcdef0"
}

resource "aws_security_group" "this" {
  name   = "preflight"
  vpc_id = "vpc-0123456789abcdef0"
}

resource "aws_lb_target_group" "this" {
  name     = "preflight"
  vpc_id   = "vpc-0123456789abcdef0"
  protocol = "HTTP"
  port     = 80
}
