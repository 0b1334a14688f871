# Policies that are written as JSON, each in another way.

# One policy for each kind of ARN that no other document has.
resource "aws_iam_policy" "kind" {
  for_each = {
    s3_bucket                                = aws_s3_bucket.nameless.arn
    s3_object                                = aws_s3_object.settings.arn
    sqs_queue                                = aws_sqs_queue.fifo.arn
    sns_topic                                = aws_sns_topic.regional.arn
    kms_alias                                = aws_kms_alias.data.arn
    kms_alias_target_key_arn                 = aws_kms_alias.data.target_key_arn
    iam_role                                 = aws_iam_role.pathed.arn
    iam_user                                 = aws_iam_user.ci.arn
    iam_group                                = aws_iam_group.staff.arn
    iam_instance_profile                     = aws_iam_instance_profile.app.arn
    iam_policy                               = aws_iam_policy.encoded.arn
    dynamodb_table_stream_arn                = aws_dynamodb_table.orders.stream_arn
    lambda_function_invoke_arn               = aws_lambda_function.worker.invoke_arn
    lambda_alias                             = aws_lambda_alias.live.arn
    lambda_layer_version                     = aws_lambda_layer_version.shared.arn
    cloudwatch_log_group                     = aws_cloudwatch_log_group.aliased.arn
    cloudwatch_log_stream                    = aws_cloudwatch_log_stream.audit.arn
    ecr_repository                           = aws_ecr_repository.web.arn
    secretsmanager_secret_id                 = aws_secretsmanager_secret.prefixed.id
    cloudwatch_event_rule                    = aws_cloudwatch_event_rule.orders.arn
    scheduler_schedule_group                 = aws_scheduler_schedule_group.shop.arn
    sfn_activity_id                          = aws_sfn_activity.pack.id
    ecs_task_definition                      = aws_ecs_task_definition.encoded.arn
    ecs_task_definition_arn_without_revision = aws_ecs_task_definition.encoded.arn_without_revision
    efs_file_system                          = aws_efs_file_system.shared.arn
    api_gateway_rest_api_execution_arn       = aws_api_gateway_rest_api.shop.execution_arn
    apigatewayv2_api_execution_arn           = aws_apigatewayv2_api.shop.execution_arn
    cognito_user_pool                        = aws_cognito_user_pool.customers.arn
    athena_workgroup                         = aws_athena_workgroup.reports.arn
    glue_catalog_database                    = aws_glue_catalog_database.lake.arn
    backup_vault                             = aws_backup_vault.shop.arn
    vpc                                      = aws_vpc.main.arn
    security_group                           = aws_security_group.app.arn
    vpc_endpoint                             = aws_vpc_endpoint.s3.arn
  }
  policy = jsonencode({ Version = "2012-10-17", Statement = [{ Effect = "Deny", Action = "*", Resource = each.value }] })
}

resource "aws_iam_policy" "encoded" {
  name   = "encoded"
  policy = jsonencode({ Version = "2012-10-17", Statement = [{ Effect = "Allow", Action = "s3:GetObject", Resource = "${aws_s3_bucket.data.arn}/*" }] })
}

resource "aws_iam_policy" "heredoc" {
  policy = <<-JSON
    {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": "sqs:SendMessage", "Resource": "${aws_sqs_queue.jobs.arn}"}]}
  JSON
}

resource "aws_iam_policy" "heredoc_encoded" {
  policy = <<-JSON
    {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": "s3:GetObject", "Resource": ${jsonencode(aws_s3_bucket.shard[*].arn)}}]}
  JSON
}

resource "aws_iam_policy" "heredoc_loop" {
  policy = <<-JSON
    {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": "sqs:SendMessage", "Resource": [
      %{~for index, queue in values(aws_sqs_queue.lane)~}
      %{if index > 0},%{endif}"${queue.arn}"
      %{~endfor~}
    ]}]}
  JSON
}

resource "aws_iam_policy" "heredoc_variable" {
  policy = <<-JSON
    {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": "s3:GetObject", "Resource": "${aws_s3_bucket.data.arn}/home/$${aws:username}/*"}]}
  JSON
}

resource "aws_iam_policy" "template" {
  policy = templatefile("${path.module}/templates/allow.json.tftpl", { action = "kinesis:PutRecord", arn = aws_kinesis_stream.clicks.arn })
}

resource "aws_iam_policy" "template_encoded" {
  policy = templatefile("templates/buckets.json.tftpl", { buckets = aws_s3_bucket.shard })
}

resource "aws_iam_policy" "template_string" {
  policy = templatestring(file("${path.module}/templates/allow.json.tftpl"), { action = "sns:Publish", arn = aws_sns_topic.alerts.id })
}

resource "aws_iam_policy" "file_replaced" {
  policy = replace(file("${path.module}/templates/publish.json"), "TOPIC", aws_sns_topic.alerts.arn)
}

resource "aws_iam_policy" "yaml" {
  policy = jsonencode(yamldecode(templatefile("${path.module}/templates/send.yaml.tftpl", { arn = aws_sqs_queue.jobs.arn })))
}

resource "aws_iam_policy" "formatted_text" {
  policy = format("{\"Version\":\"2012-10-17\",\"Statement\":[{\"Effect\":\"Allow\",\"Action\":%q,\"Resource\":%q}]}", "sns:Publish", aws_sns_topic.alerts.arn)
}

resource "aws_iam_policy" "format" {
  policy = jsonencode({ Version = "2012-10-17", Statement = [{
    Effect   = "Allow"
    Action   = "dynamodb:Query"
    Resource = format("%s/index/%s", aws_dynamodb_table.orders.arn, "*")
  }] })
}

resource "aws_iam_policy" "formatlist" {
  policy = jsonencode({ Version = "2012-10-17", Statement = [{
    Effect   = "Allow"
    Action   = "s3:GetObject"
    Resource = formatlist("%s/*", aws_s3_bucket.shard[*].arn)
  }] })
}

resource "aws_iam_policy" "legacy_splat" {
  policy = jsonencode({ Version = "2012-10-17", Statement = [{ Effect = "Allow", Action = "ec2:RunInstances", Resource = aws_subnet.private.*.arn }] })
}

resource "aws_iam_policy" "for_map" {
  policy = jsonencode({ Version = "2012-10-17", Statement = [{
    Effect   = "Allow"
    Action   = "sqs:SendMessage"
    Resource = [for name, queue in aws_sqs_queue.lane : queue.arn if name != "slow"]
  }] })
}

resource "aws_iam_policy" "flatten" {
  policy = jsonencode({ Version = "2012-10-17", Statement = [{
    Effect   = "Allow"
    Action   = "s3:Get*"
    Resource = flatten([for bucket in aws_s3_bucket.shard : [bucket.arn, "${bucket.arn}/*"]])
  }] })
}

resource "aws_iam_policy" "concat" {
  policy = jsonencode({ Version = "2012-10-17", Statement = [{
    Effect   = "Allow"
    Action   = "sqs:SendMessage"
    Resource = distinct(compact(concat([aws_sqs_queue.jobs.arn, ""], values(aws_sqs_queue.lane)[*].arn)))
  }] })
}

resource "aws_iam_policy" "setproduct" {
  policy = jsonencode({ Version = "2012-10-17", Statement = [{
    Effect   = "Allow"
    Action   = "s3:GetObject"
    Resource = [for pair in setproduct(aws_s3_bucket.shard[*].arn, ["in", "out"]) : join("/", concat(pair, ["*"]))]
  }] })
}

resource "aws_iam_policy" "conditional" {
  policy = jsonencode({ Version = "2012-10-17", Statement = [{
    Effect   = "Allow"
    Action   = "sns:Publish"
    Resource = var.stage == "test" ? aws_sns_topic.alerts.arn : "*"
  }] })
}

resource "aws_iam_policy" "fallback" {
  policy = jsonencode({ Version = "2012-10-17", Statement = [{
    Effect   = "Allow"
    Action   = "s3:GetObject"
    Resource = "${try(aws_s3_bucket.shard[2].arn, aws_s3_bucket.shard[0].arn)}/*"
  }] })
}

resource "aws_iam_policy" "coalesce" {
  policy = jsonencode({ Version = "2012-10-17", Statement = [{
    Effect   = "Allow"
    Action   = "sns:Publish"
    Resource = coalesce(null, "", one([aws_sns_topic.alerts.arn]))
  }] })
}

resource "aws_iam_policy" "lookup" {
  policy = jsonencode({ Version = "2012-10-17", Statement = [{
    Effect   = "Allow"
    Action   = "sns:Publish"
    Resource = lookup(zipmap(["test"], [aws_sns_topic.aliased.arn]), var.stage, "*")
  }] })
}

resource "aws_iam_policy" "counted" {
  count = 2
  policy = jsonencode({ Version = "2012-10-17", Statement = [{
    Effect   = "Allow"
    Action   = "s3:GetObject"
    Resource = "${element(aws_s3_bucket.shard[*].arn, count.index + 1)}/*"
  }] })
}

resource "aws_iam_policy" "each_resource" {
  for_each = aws_sqs_queue.lane
  policy   = jsonencode({ Version = "2012-10-17", Statement = [{ Effect = "Allow", Action = "sqs:SendMessage", Resource = each.value.arn }] })
}

resource "aws_iam_policy" "from_id" {
  policy = jsonencode({ Version = "2012-10-17", Statement = [{
    Effect   = "Allow"
    Action   = "s3:GetObject"
    Resource = "arn:${data.aws_partition.this.partition}:s3:::${aws_s3_bucket.data.id}/*"
  }] })
}

resource "aws_iam_policy" "from_parts" {
  policy = jsonencode({ Version = "2012-10-17", Statement = [{
    Effect   = "Allow"
    Action   = "kms:Decrypt"
    Resource = "arn:aws:kms:${data.aws_region.this.region}:${local.account}:key/${aws_kms_key.data.key_id}"
  }] })
}

resource "aws_iam_policy" "name_prefix" {
  policy = jsonencode({ Version = "2012-10-17", Statement = [{
    Effect   = "Allow"
    Action   = "s3:GetObject"
    Resource = ["${aws_s3_bucket.prefixed.arn}/*", "arn:aws:s3:::${aws_s3_bucket.prefixed.bucket}"]
  }] })
}

resource "aws_iam_policy" "random_id" {
  policy = jsonencode({ Version = "2012-10-17", Statement = [{
    Effect   = "Allow"
    Action   = "s3:GetObject"
    Resource = "${aws_s3_bucket.random.arn}/${random_id.suffix.hex}/*"
  }] })
}

resource "aws_iam_policy" "random_string" {
  policy = jsonencode({ Version = "2012-10-17", Statement = [{
    Effect   = "Allow"
    Action   = "s3:GetObject"
    Resource = "arn:aws:s3:::shop-${random_string.suffix.result}/*"
  }] })
}

resource "aws_iam_policy" "random_pet" {
  policy = jsonencode({ Version = "2012-10-17", Statement = [{ Effect = "Allow", Action = "sns:Publish", Resource = aws_sns_topic.pet.arn }] })
}

resource "aws_iam_policy" "trimmed" {
  policy = jsonencode({ Version = "2012-10-17", Statement = [{
    Effect   = "Allow"
    Action   = "logs:PutLogEvents"
    Resource = "${trimsuffix(aws_cloudwatch_log_group.app.arn, ":*")}:*"
  }] })
}

resource "aws_iam_policy" "parameters" {
  policy = jsonencode({ Version = "2012-10-17", Statement = [{
    Effect   = "Allow"
    Action   = "ssm:GetParameter"
    Resource = values(aws_ssm_parameter.flag)[*].arn
  }] })
}

resource "aws_iam_policy" "execution" {
  policy = jsonencode({ Version = "2012-10-17", Statement = [{
    Effect   = "Allow"
    Action   = "states:DescribeExecution"
    Resource = "${replace(aws_sfn_state_machine.fulfil.arn, ":stateMachine:", ":execution:")}:*"
  }] })
}

resource "aws_iam_policy" "split" {
  policy = jsonencode({ Version = "2012-10-17", Statement = [{
    Effect   = "Allow"
    Action   = "sqs:SendMessage"
    Resource = "arn:aws:sqs:*:${split(":", aws_sqs_queue.jobs.arn)[4]}:jobs"
  }] })
}

resource "aws_iam_policy" "condition" {
  policy = jsonencode({ Version = "2012-10-17", Statement = [{
    Effect    = "Allow"
    Action    = "ecs:RunTask"
    Resource  = "*"
    Condition = { ArnEquals = { "ecs:cluster" = aws_ecs_cluster.shop.id } }
  }] })
}

locals {
  base       = { Effect = "Allow", Action = "lambda:InvokeFunction" }
  grants     = { "events:PutEvents" = aws_cloudwatch_event_bus.shop.arn, "states:StartExecution" = aws_sfn_state_machine.fulfil.id }
  statements = [for action, arn in local.grants : merge(local.base, { Action = action, Resource = arn })]
}

resource "aws_iam_policy" "locals" {
  policy = jsonencode({ Version = "2012-10-17", Statement = local.statements })
}

resource "aws_iam_policy" "single_statement" {
  policy = jsonencode({ Version = "2012-10-17", Statement = merge(local.base, { Resource = aws_lambda_function.worker.arn }) })
}

resource "aws_iam_policy" "decoded" {
  policy = jsonencode({ Version = "2012-10-17", Statement = concat(jsondecode(aws_iam_policy.heredoc.policy).Statement, local.statements) })
}

resource "aws_iam_role_policy" "app" {
  role = aws_iam_role.app.id
  policy = jsonencode({ Version = "2012-10-17", Statement = [{
    Effect   = "Allow"
    Action   = "secretsmanager:GetSecretValue"
    Resource = aws_secretsmanager_secret.token.arn
  }] })
}

resource "aws_iam_user_policy" "ci" {
  user   = aws_iam_user.ci.name
  policy = jsonencode({ Version = "2012-10-17", Statement = [{ Effect = "Allow", Action = "iam:PassRole", Resource = aws_iam_role.app.arn }] })
}

resource "aws_iam_group_policy" "staff" {
  group  = aws_iam_group.staff.name
  policy = jsonencode({ Version = "2012-10-17", Statement = [{ Effect = "Allow", Action = "kms:Decrypt", Resource = aws_kms_key.data.arn }] })
}

resource "aws_s3_bucket_policy" "data" {
  bucket = aws_s3_bucket.data.id
  policy = jsonencode({ Version = "2012-10-17", Statement = [{
    Effect    = "Deny"
    Action    = "s3:*"
    Resource  = "${aws_s3_bucket.data.arn}/*"
    Principal = "*"
    Condition = { StringNotEquals = { "aws:SourceVpce" = aws_vpc_endpoint.s3.id }, Bool = { "aws:SecureTransport" = false } }
  }] })
}

resource "aws_s3_bucket_policy" "site" {
  bucket = aws_s3_bucket.random.id
  policy = jsonencode({ Version = "2012-10-17", Statement = [{
    Effect    = "Allow"
    Action    = "s3:GetObject"
    Resource  = "${aws_s3_bucket.random.arn}/*"
    Principal = { AWS = [aws_iam_user.ci.arn] }
  }] })
}

resource "aws_s3_bucket_policy" "office" {
  bucket = aws_s3_bucket.prefixed.id
  policy = jsonencode({ Version = "2012-10-17", Statement = [{
    Effect    = "Allow"
    Action    = "s3:GetObject"
    Resource  = "${aws_s3_bucket.prefixed.arn}/*"
    Principal = "*"
    Condition = { IpAddress = { "aws:SourceIp" = "${aws_eip.office.public_ip}/32" } }
  }] })
}

resource "aws_sqs_queue_policy" "jobs" {
  queue_url = aws_sqs_queue.jobs.id
  policy = jsonencode({ Version = "2012-10-17", Statement = [{
    Effect    = "Allow"
    Action    = "sqs:SendMessage"
    Resource  = aws_sqs_queue.jobs.arn
    Principal = { Service = "events.amazonaws.com" }
    Condition = { ArnEquals = { "aws:SourceArn" = aws_cloudwatch_event_rule.nightly.arn } }
  }] })
}

resource "aws_sns_topic_policy" "far" {
  provider = aws.ireland
  arn      = aws_sns_topic.aliased.arn
  policy = jsonencode({ Version = "2012-10-17", Statement = [{
    Effect    = "Allow"
    Action    = "sns:Publish"
    Resource  = aws_sns_topic.aliased.arn
    Principal = { AWS = aws_iam_role.app.arn }
  }] })
}

resource "aws_secretsmanager_secret_policy" "token" {
  secret_arn = aws_secretsmanager_secret.token.arn
  policy = jsonencode({ Version = "2012-10-17", Statement = [{
    Effect    = "Allow"
    Action    = "secretsmanager:GetSecretValue"
    Resource  = "*"
    Principal = { AWS = aws_iam_role.app.arn }
  }] })
}

resource "aws_dynamodb_resource_policy" "orders" {
  resource_arn = aws_dynamodb_table.orders.arn
  policy = jsonencode({ Version = "2012-10-17", Statement = [{
    Effect    = "Allow"
    Action    = "dynamodb:GetItem"
    Resource  = aws_dynamodb_table.orders.arn
    Principal = { AWS = aws_iam_role.app.arn }
  }] })
}

resource "aws_iam_role" "federated" {
  assume_role_policy = jsonencode({ Version = "2012-10-17", Statement = [{
    Effect    = "Allow"
    Action    = "sts:AssumeRoleWithWebIdentity"
    Principal = { Federated = aws_iam_openid_connect_provider.ci.arn }
    Condition = { StringEquals = { "${split("oidc-provider/", aws_iam_openid_connect_provider.ci.arn)[1]}:sub" = "shop" } }
  }] })
  inline_policy {
    name   = "send"
    policy = jsonencode({ Version = "2012-10-17", Statement = [{ Effect = "Allow", Action = "sqs:SendMessage", Resource = aws_sqs_queue.jobs.arn }] })
  }
}
