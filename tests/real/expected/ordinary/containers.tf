resource "aws_ecs_task_definition" "encoded" {
  family = "encoded"
  container_definitions = jsonencode([{
    name             = "web"
    image            = "${aws_ecr_repository.web.repository_url}:1.0"
    memory           = 128
    command          = ["serve", "--bucket", aws_s3_bucket.random.id]
    portMappings     = [{ containerPort = 8080 }]
    secrets          = [{ name = "TOKEN", valueFrom = "${aws_secretsmanager_secret.token.arn}:token::" }]
    logConfiguration = { logDriver = "awslogs", options = { awslogs-group = aws_cloudwatch_log_group.app.id } }
  }])
}

resource "aws_ecs_task_definition" "template" {
  family = "template"
  container_definitions = templatefile("${path.module}/templates/containers.json.tftpl", {
    image       = aws_ecr_repository.web.repository_url
    environment = { TABLE = aws_dynamodb_table.orders.id, QUEUE = aws_sqs_queue.jobs.url, HOST = aws_s3_bucket.data.bucket_regional_domain_name }
  })
}

resource "aws_ecs_task_definition" "heredoc" {
  for_each              = aws_sqs_queue.lane
  family                = each.key
  container_definitions = <<-JSON
    [{"name": "worker", "image": "worker:1", "memory": 64, "environment": [{"name": "QUEUE", "value": "${each.value.id}"}]},
     {"name": "agent", "image": "agent:1", "memory": 32, "essential": false, "command": ["${aws_cognito_user_pool.customers.id}"]}]
  JSON
}

resource "aws_ecs_task_definition" "joined" {
  family = "joined"
  container_definitions = "[${join(",", [for name, flag in aws_ssm_parameter.flag : jsonencode({
    name = name, image = "app:1", memory = 64, user = null, secrets = [{ name = "FLAG", valueFrom = flag.arn }]
  })])}]"
}
