variable "platform" { type = map(string) }
variable "name" { type = string }
variable "image" { type = string }
variable "host" { type = string }
variable "priority" { type = number }
variable "aliases" { default = [] }
variable "route" { default = "/*" }
variable "port" { default = 8080 }
variable "cpu" { default = 512 }
variable "capacity" { default = "FARGATE" }
variable "settings" { default = [] }
variable "secrets" { default = [] }

resource "aws_security_group" "tasks" {
  name   = "tasks-${var.name}"
  vpc_id = var.platform.vpc
}

resource "aws_vpc_security_group_ingress_rule" "from_network" {
  security_group_id = aws_security_group.tasks.id
  ip_protocol       = "tcp"
  from_port         = var.port
  to_port           = var.port
  cidr_ipv4         = "10.40.0.0/16"
}

resource "aws_vpc_security_group_egress_rule" "anywhere" {
  security_group_id = aws_security_group.tasks.id
  ip_protocol       = "-1"
  cidr_ipv4         = "0.0.0.0/0"
}

resource "aws_lb_target_group" "tasks" {
  name        = var.name
  vpc_id      = var.platform.vpc
  target_type = "ip"
  protocol    = "HTTP"
  port        = var.port
  health_check {
    path    = "/alive"
    matcher = "200,404"
  }
}

resource "aws_lb_listener_rule" "route" {
  listener_arn = var.platform.listener
  priority     = var.priority
  condition {
    host_header {
      values = concat([var.host], var.aliases)
    }
  }
  condition {
    path_pattern {
      values = [var.route]
    }
  }
  action {
    type             = "forward"
    target_group_arn = aws_lb_target_group.tasks.arn
  }
}

resource "aws_iam_role" "task" {
  name = "task-${var.name}"
  assume_role_policy = jsonencode({
    Version   = "2012-10-17"
    Statement = [{ Effect = "Allow", Action = "sts:AssumeRole", Principal = { Service = "ecs-tasks.amazonaws.com" } }]
  })
}

resource "aws_iam_policy" "shell" {
  name = "shell-${var.name}"
  policy = jsonencode({
    Version = "2012-10-17"
    Statement = [{
      Effect   = "Allow"
      Action   = ["ssmmessages:OpenControlChannel", "ssmmessages:OpenDataChannel", "ssmmessages:CreateControlChannel", "ssmmessages:CreateDataChannel"]
      Resource = "*"
    }]
  })
}

resource "aws_iam_role_policy_attachment" "shell" {
  role       = aws_iam_role.task.name
  policy_arn = aws_iam_policy.shell.arn
}

resource "aws_cloudwatch_log_group" "output" {
  name = "/services/${var.name}"
}

resource "aws_ecs_task_definition" "app" {
  family                   = var.name
  network_mode             = "awsvpc"
  requires_compatibilities = [var.capacity]
  cpu                      = var.cpu
  memory                   = 1024
  task_role_arn            = aws_iam_role.task.arn
  execution_role_arn       = "arn:aws:iam::111122223333:role/start-tasks"
  container_definitions = jsonencode([{
    name                   = var.name
    image                  = var.image
    essential              = true
    cpu                    = var.cpu
    memory                 = 1024
    readonlyRootFilesystem = false
    portMappings           = [{ containerPort = var.port, hostPort = var.port }]
    environment            = var.settings
    secrets                = var.secrets
    logConfiguration = {
      logDriver = "awslogs"
      options   = { awslogs-group = aws_cloudwatch_log_group.output.name, awslogs-region = "eu-central-1", awslogs-stream-prefix = "app" }
    }
  }])
}

resource "aws_ecs_service" "app" {
  count                  = 1
  name                   = var.name
  cluster                = var.platform.cluster
  task_definition        = aws_ecs_task_definition.app.arn
  launch_type            = var.capacity
  desired_count          = 1
  enable_execute_command = true
  load_balancer {
    target_group_arn = aws_lb_target_group.tasks.arn
    container_name   = var.name
    container_port   = var.port
  }
  network_configuration {
    subnets         = [var.platform.subnet]
    security_groups = [aws_security_group.tasks.id]
  }
  lifecycle {
    ignore_changes = [desired_count]
  }
}
