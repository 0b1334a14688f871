locals {
  registry = "111122223333.dkr.ecr.eu-central-1.amazonaws.com"
  release  = "2026.11.3"
}

resource "aws_sqs_queue" "jobs" {
  name                       = "invoicing-jobs"
  visibility_timeout_seconds = 300
  message_retention_seconds  = 345600
}

resource "aws_secretsmanager_secret" "tax_service" {
  name = "invoicing/tax-service"
}

data "aws_iam_policy_document" "worker" {
  statement {
    actions   = ["sqs:ReceiveMessage", "sqs:DeleteMessage"]
    resources = [aws_sqs_queue.jobs.arn]
  }
  statement {
    actions   = ["secretsmanager:GetSecretValue"]
    resources = [aws_secretsmanager_secret.tax_service.arn]
  }
}

module "role" {
  source  = "./modules/service_role"
  name    = "invoicing"
  service = "ecs-tasks.amazonaws.com"
  policy  = data.aws_iam_policy_document.worker.json
}

resource "aws_ecs_cluster" "main" {
  name = "invoicing"
}

resource "aws_ecs_task_definition" "worker" {
  family             = "invoicing-worker"
  network_mode       = "awsvpc"
  task_role_arn      = module.role.arn
  execution_role_arn = module.role.arn
  container_definitions = jsonencode([
    {
      name        = "worker"
      image       = "${local.registry}/invoicing:${local.release}"
      essential   = true
      memory      = 768
      environment = [{ name = "BATCH_SIZE", value = "50" }, { name = "QUEUE_URL", value = aws_sqs_queue.jobs.url }]
      secrets     = [{ name = "TAX_KEY", valueFrom = aws_secretsmanager_secret.tax_service.arn }]
    },
    {
      name      = "telemetry"
      image     = "public.ecr.aws/aws-observability/aws-otel-collector:v0.43.1"
      essential = false
      memory    = 128
    },
  ])
}

resource "aws_ecs_task_definition" "migrate" {
  family        = "invoicing-migrate"
  task_role_arn = module.role.arn
  container_definitions = jsonencode([{
    name      = "migrate"
    image     = "${local.registry}/invoicing:${local.release}"
    essential = true
    memory    = 256
    command   = ["bin/migrate"]
  }])
}

resource "aws_ecs_service" "worker" {
  name            = "worker"
  cluster         = aws_ecs_cluster.main.id
  task_definition = aws_ecs_task_definition.worker.arn
  desired_count   = 2
  network_configuration {
    subnets = ["subnet-12345678"]
  }
}

output "queue_url" {
  value = aws_sqs_queue.jobs.url
}
