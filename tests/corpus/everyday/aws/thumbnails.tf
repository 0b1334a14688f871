variable "image" {
  type    = string
  default = "111122223333.dkr.ecr.eu-central-1.amazonaws.com/thumbnails:3.8.1"
}

variable "license_key" {
  type      = string
  sensitive = true
  default   = "made-up-license-51f0c2"
}

module "uploads" {
  source = "./modules/private_bucket"
  name   = "shop-example-uploads"
}

data "aws_iam_policy_document" "resize" {
  statement {
    actions   = ["s3:GetObject", "s3:PutObject"]
    resources = ["${module.uploads.arn}/*"]
  }
}

module "role" {
  source  = "./modules/service_role"
  name    = "thumbnails"
  service = "lambda.amazonaws.com"
  policy  = data.aws_iam_policy_document.resize.json
}

resource "aws_cloudwatch_log_group" "resize" {
  name              = "/aws/lambda/thumbnails"
  retention_in_days = 14
}

resource "aws_lambda_function" "resize" {
  function_name = "thumbnails"
  description   = "Makes thumbnails"
  role          = module.role.arn
  package_type  = "Image"
  image_uri     = var.image
  memory_size   = 1024
  timeout       = 60
  ephemeral_storage {
    size = 512
  }
  environment {
    variables = {
      LICENSE_KEY = var.license_key
      QUALITY     = "80"
    }
  }
  depends_on = [aws_cloudwatch_log_group.resize]
}

resource "aws_lambda_permission" "uploads" {
  statement_id  = "uploads"
  action        = "lambda:InvokeFunction"
  function_name = aws_lambda_function.resize.function_name
  principal     = "s3.amazonaws.com"
  source_arn    = module.uploads.arn
}

resource "aws_s3_bucket_notification" "uploads" {
  bucket = module.uploads.id
  lambda_function {
    lambda_function_arn = aws_lambda_function.resize.arn
    events              = ["s3:ObjectCreated:*"]
    filter_prefix       = "originals/"
  }
  depends_on = [aws_lambda_permission.uploads]
}
