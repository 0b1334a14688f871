resource "aws_iam_role" "functions" {
  name = "render-functions"
  assume_role_policy = jsonencode({
    Version   = "2012-10-17"
    Statement = [{ Effect = "Allow", Action = "sts:AssumeRole", Principal = { Service = "lambda.amazonaws.com" } }]
  })
}

resource "aws_s3_bucket" "cache" {
  bucket = "render-example-summaries"
}

data "aws_ssm_parameter" "vendor_key" {
  name = "/render/vendor-key"
}

data "aws_ecr_image" "summarise" {
  repository_name = "summarise"
  image_tag       = "build-1"
}

resource "aws_lambda_function" "summarise" {
  function_name = "summarise"
  role          = aws_iam_role.functions.arn
  package_type  = "Image"
  image_uri     = data.aws_ecr_image.summarise.image_uri
  memory_size   = 256
  timeout       = 45
  environment {
    variables = { VENDOR_API_KEY = data.aws_ssm_parameter.vendor_key.value, CACHE = aws_s3_bucket.cache.bucket }
  }
}
