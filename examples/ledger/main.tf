# plan.json is the plan of the five edits that are marked below, by the real AWS provider on an emulator. `make demo` replays it.

provider "aws" {
  region = "eu-central-1"
}

resource "aws_dynamodb_table" "ledger" {
  name         = "ledger"
  billing_mode = "PAY_PER_REQUEST"
  hash_key     = "entry" # was "id"

  attribute {
    name = "entry" # was "id"
    type = "S"
  }
}

resource "aws_security_group" "web" {
  name = "web"

  ingress {
    protocol    = "tcp"
    from_port   = 22
    to_port     = 22
    cidr_blocks = ["0.0.0.0/0"] # was ["10.0.0.0/16"]
  }
}

resource "aws_cloudwatch_event_rule" "settle" {
  name                = "settle"
  schedule_expression = "rate(5 minutes)" # was "rate(1 hour)"
}

resource "aws_cloudwatch_log_group" "web" {
  name              = "web"
  retention_in_days = 90 # was 30
}

resource "aws_ecs_task_definition" "api" {
  family             = "api"
  execution_role_arn = aws_iam_role.api.arn

  container_definitions = jsonencode([{
    name      = "api"
    image     = "nginx:1.27"
    memory    = 512
    essential = true
    secrets = [{
      name      = "TOKEN"
      valueFrom = aws_secretsmanager_secret.vendor.arn # was aws_secretsmanager_secret.bank.arn
    }]
  }])
}

resource "aws_secretsmanager_secret" "bank" {
  name = "bank"
}

resource "aws_secretsmanager_secret" "vendor" {
  name = "vendor"
}

resource "aws_iam_role" "api" {
  name = "api"

  assume_role_policy = jsonencode({
    Version   = "2012-10-17"
    Statement = [{ Effect = "Allow", Action = "sts:AssumeRole", Principal = { Service = "ecs-tasks.amazonaws.com" } }]
  })
}

resource "aws_iam_role_policy" "api" {
  name = "secrets"
  role = aws_iam_role.api.id

  policy = jsonencode({
    Version   = "2012-10-17"
    Statement = [{ Effect = "Allow", Action = "secretsmanager:GetSecretValue", Resource = aws_secretsmanager_secret.bank.arn }]
  })
}
