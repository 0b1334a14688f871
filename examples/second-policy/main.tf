# The bucket and `keep_versions` exist. plan.json is the plan that adds `tls`, by OpenTofu 1.11 and the AWS provider 6.46 on an emulator.

provider "aws" {
  region            = "eu-central-1"
  s3_use_path_style = true
}

resource "aws_s3_bucket" "invoices" {
  bucket = "example-invoices"
}

resource "aws_s3_bucket_policy" "keep_versions" {
  bucket = aws_s3_bucket.invoices.id
  policy = jsonencode({
    Version   = "2012-10-17"
    Statement = [{ Effect = "Deny", Principal = "*", Action = "s3:DeleteObjectVersion", Resource = "${aws_s3_bucket.invoices.arn}/*" }]
  })
}

resource "aws_s3_bucket_policy" "tls" {
  bucket = aws_s3_bucket.invoices.id
  policy = jsonencode({
    Version = "2012-10-17"
    Statement = [{
      Effect    = "Deny", Principal = "*", Action = "s3:*", Resource = "${aws_s3_bucket.invoices.arn}/*"
      Condition = { Bool = { "aws:SecureTransport" = "false" } }
    }]
  })
}
