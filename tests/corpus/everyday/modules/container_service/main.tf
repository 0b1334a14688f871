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

variable "cluster" {
  type = string
}

variable "subnets" {
  type = list(string)
}

variable "containers" {
  type = map(object({
    image       = string
    command     = optional(list(string))
    user        = optional(string)
    port        = optional(number)
    essential   = optional(bool, true)
    environment = optional(map(string), {})
  }))
}

variable "cpu" {
  type    = number
  default = 256
}

variable "memory" {
  type    = number
  default = 512
}

variable "replicas" {
  type    = number
  default = 2
}

variable "own_definition" {
  type    = bool
  default = true
}

variable "definition_arn" {
  type    = string
  default = null
}

variable "own_role" {
  type    = bool
  default = true
}

variable "role_arn" {
  type    = string
  default = null
}

variable "keep_revisions" {
  type    = bool
  default = null
}

variable "fault_injection" {
  type    = bool
  default = null
}

variable "shell_access" {
  type    = bool
  default = false
}

variable "public_ip" {
  type    = bool
  default = false
}

variable "rollout" {
  type    = object({ min_percent = optional(number, 100), max_percent = optional(number, 200) })
  default = {}
}

variable "scratch_gib" {
  type    = number
  default = null
}

variable "log_days" {
  type    = number
  default = 30
}

variable "smoke_test" {
  type    = string
  default = null
}

locals {
  create         = var.create
  own_definition = local.create && var.own_definition
  own_role       = local.own_definition && var.own_role
  definition     = local.own_definition ? aws_ecs_task_definition.this[0].arn : var.definition_arn
  tags           = merge({ Module = "container_service" }, var.tags)
  containers = [for name, container in var.containers : {
    name         = name
    image        = container.image
    command      = container.command
    user         = container.user
    essential    = container.essential
    portMappings = container.port == null ? [] : [{ containerPort = container.port, hostPort = container.port, protocol = "tcp" }]
    environment  = [for key, value in container.environment : { name = key, value = value }]
    logConfiguration = {
      logDriver = "awslogs"
      options   = { awslogs-group = try(aws_cloudwatch_log_group.this[0].name, ""), awslogs-region = "eu-central-1", awslogs-stream-prefix = name }
    }
  }]
}

resource "aws_cloudwatch_log_group" "this" {
  count             = local.create ? 1 : 0
  name              = "/ecs/${var.name}"
  retention_in_days = var.log_days
  tags              = local.tags
}

data "aws_iam_policy_document" "trust" {
  count = local.own_role ? 1 : 0
  statement {
    actions = ["sts:AssumeRole"]
    principals {
      type        = "Service"
      identifiers = ["ecs-tasks.amazonaws.com"]
    }
  }
}

resource "aws_iam_role" "this" {
  count              = local.own_role ? 1 : 0
  name               = var.name
  assume_role_policy = data.aws_iam_policy_document.trust[0].json
  tags               = local.tags
}

resource "aws_ecs_task_definition" "this" {
  count                    = local.own_definition ? 1 : 0
  family                   = var.name
  requires_compatibilities = ["FARGATE"]
  network_mode             = "awsvpc"
  cpu                      = var.cpu
  memory                   = var.memory
  execution_role_arn       = try(aws_iam_role.this[0].arn, var.role_arn)
  task_role_arn            = local.own_role ? aws_iam_role.this[0].arn : var.role_arn
  container_definitions    = jsonencode([for container in local.containers : { for key, value in container : key => value if value != null }])
  enable_fault_injection   = var.fault_injection
  skip_destroy             = var.keep_revisions
  tags                     = local.tags
  dynamic "ephemeral_storage" {
    for_each = var.scratch_gib[*]
    content {
      size_in_gib = ephemeral_storage.value
    }
  }
  lifecycle {
    create_before_destroy = true
  }
}

resource "aws_ecs_service" "this" {
  count                              = local.create ? 1 : 0
  name                               = var.name
  cluster                            = var.cluster
  task_definition                    = local.definition
  launch_type                        = "FARGATE"
  desired_count                      = var.replicas
  enable_execute_command             = var.shell_access
  deployment_minimum_healthy_percent = var.rollout.min_percent
  deployment_maximum_percent         = var.rollout.max_percent
  tags                               = local.tags
  dynamic "network_configuration" {
    for_each = length(var.subnets) > 0 ? [var.subnets] : []
    content {
      subnets          = network_configuration.value
      assign_public_ip = var.public_ip
    }
  }
}

resource "terraform_data" "smoke_test" {
  count            = local.create && var.smoke_test != null ? 1 : 0
  triggers_replace = [aws_ecs_service.this[0].task_definition]
  provisioner "local-exec" {
    command = var.smoke_test
  }
}

output "definition_arn" {
  value = try(aws_ecs_task_definition.this[0].arn, var.definition_arn)
}

output "name" {
  value = try(aws_ecs_service.this[0].name, null)
}
