locals {
  policy = jsonencode({ Version = "2012-10-17", Statement = [{ Effect = "Allow", Action = "s3:GetObject", Resource = "arn:aws:s3:::preflight/*" }] })
  trust  = jsonencode({ Version = "2012-10-17", Statement = [{ Effect = "Allow", Action = "sts:AssumeRole", Principal = { Service = "lambda.amazonaws.com" } }] })
  resource_policy = {
    for action in ["ecr:BatchGetImage", "kms:*", "s3:GetObject", "sns:Publish", "sqs:SendMessage"] : action => jsonencode({
      Version   = "2012-10-17"
      Statement = [{ Effect = "Allow", Action = action, Resource = "*", Principal = { AWS = "arn:aws:iam::111122223333:root" } }]
    })
  }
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
  role   = aws_iam_role.this.name
  policy = local.policy
}

resource "aws_iam_role_policy_attachment" "this" {
  role       = aws_iam_role.this.name
  policy_arn = aws_iam_policy.this.arn
}

resource "aws_iam_instance_profile" "this" {
  name = "preflight"
  role = aws_iam_role.this.name
}

resource "aws_iam_user" "this" {
  name = "preflight"
}

resource "aws_iam_user_policy" "this" {
  user   = aws_iam_user.this.name
  policy = local.policy
}

resource "aws_iam_user_policy_attachment" "this" {
  user       = aws_iam_user.this.name
  policy_arn = aws_iam_policy.this.arn
}

resource "aws_iam_access_key" "this" {
  user = aws_iam_user.this.name
}

resource "aws_iam_group" "this" {
  name = "preflight"
}

resource "aws_iam_group_policy" "this" {
  group  = aws_iam_group.this.name
  policy = local.policy
}

resource "aws_iam_group_policy_attachment" "this" {
  group      = aws_iam_group.this.name
  policy_arn = aws_iam_policy.this.arn
}

resource "aws_iam_openid_connect_provider" "this" {
  url            = "https://issuer.example"
  client_id_list = ["preflight"]
}

resource "aws_kms_key" "this" {}

resource "aws_kms_alias" "this" {
  name          = "alias/preflight"
  target_key_id = aws_kms_key.this.id
}

resource "aws_secretsmanager_secret" "this" {
  name = "preflight"
}

resource "aws_secretsmanager_secret_version" "this" {
  secret_id     = aws_secretsmanager_secret.this.id
  secret_string = "example"
}

resource "aws_ssm_parameter" "this" {
  name  = "preflight"
  type  = "String"
  value = "example"
}

resource "aws_cognito_user_pool" "this" {
  name = "preflight"
}

resource "aws_cognito_user_pool_client" "this" {
  name         = "preflight"
  user_pool_id = aws_cognito_user_pool.this.id
}
