resource "aws_s3_bucket" "receipts" {
  bucket = "orders-receipts-${data.aws_caller_identity.current.account_id}"
}

resource "aws_s3_bucket_policy" "receipts" {
  bucket = aws_s3_bucket.receipts.id
  policy = jsonencode({
    Version = "2012-10-17"
    Statement = [{
      Effect    = "Allow"
      Principal = { AWS = aws_iam_role.accounting.arn }
      Action    = "s3:GetObject"
      Resource  = "${aws_s3_bucket.receipts.arn}/*"
    }]
  })
}

resource "aws_kms_key" "orders" {
  description             = "Messages and secrets of orders"
  deletion_window_in_days = 7
}

resource "aws_sqs_queue" "orders" {
  name              = "orders"
  kms_master_key_id = aws_kms_key.orders.arn
}

resource "aws_dynamodb_table" "orders" {
  name         = "orders"
  billing_mode = "PAY_PER_REQUEST"
  hash_key     = "id"

  attribute {
    name = "id"
    type = "S"
  }
}

# The provider marks the value as sensitive, and the worker's policy has the same text.
resource "aws_ssm_parameter" "table" {
  name  = "/orders/table"
  type  = "String"
  value = aws_dynamodb_table.orders.arn
}

resource "random_password" "payments" {
  length  = 32
  special = false
}

resource "aws_secretsmanager_secret" "payments" {
  name                    = "orders/payments"
  kms_key_id              = aws_kms_key.orders.arn
  recovery_window_in_days = 0
}

resource "aws_secretsmanager_secret_version" "payments" {
  secret_id     = aws_secretsmanager_secret.payments.id
  secret_string = jsonencode({ token = random_password.payments.result })
}

# Somebody else has stored it.
data "aws_ssm_parameter" "mail_token" {
  name = "/mail/token"
}
