resource "aws_lambda_function" "this" {
  function_name = "preflight"
  role          = aws_iam_role.this.arn
  runtime       = "python3.12"
  handler       = "main.handle"
  s3_bucket     = aws_s3_bucket.this.id
  s3_key        = aws_s3_object.this.key
}

resource "aws_lambda_alias" "this" {
  name             = "preflight"
  function_name    = aws_lambda_function.this.function_name
  function_version = "$LATEST"
}

resource "aws_lambda_permission" "this" {
  function_name = aws_lambda_function.this.function_name
  action        = "lambda:InvokeFunction"
  principal     = "sns.amazonaws.com"
}

resource "aws_lambda_function_url" "this" {
  function_name      = aws_lambda_function.this.function_name
  authorization_type = "AWS_IAM"
}

resource "aws_lambda_event_source_mapping" "this" {
  function_name    = aws_lambda_function.this.function_name
  event_source_arn = aws_sqs_queue.this.arn
}

resource "aws_lambda_layer_version" "this" {
  layer_name = "preflight"
  s3_bucket  = aws_s3_bucket.this.id
  s3_key     = aws_s3_object.this.key
}

resource "aws_ecs_cluster" "this" {
  name = "preflight"
}

resource "aws_ecs_task_definition" "this" {
  family                = "preflight"
  execution_role_arn    = aws_iam_role.this.arn
  task_role_arn         = aws_iam_role.this.arn
  container_definitions = jsonencode([{ name = "web", image = "web:1", memory = 128 }])
}

resource "aws_ecs_service" "this" {
  name            = "preflight"
  cluster         = aws_ecs_cluster.this.id
  task_definition = aws_ecs_task_definition.this.arn
  # Without this block, the emulator's response crashes the provider.
  network_configuration {
    subnets = [aws_subnet.this.id]
  }
}

resource "aws_sfn_state_machine" "this" {
  name       = "preflight"
  role_arn   = aws_iam_role.this.arn
  definition = jsonencode({ StartAt = "Done", States = { Done = { Type = "Succeed" } } })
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

resource "aws_apigatewayv2_route" "this" {
  api_id    = aws_apigatewayv2_api.this.id
  route_key = "GET /"
}

resource "aws_apigatewayv2_stage" "this" {
  name   = "preflight"
  api_id = aws_apigatewayv2_api.this.id
}
