# Documents of which a naive evaluator predicts something else than the apply gives. No prediction is fine.

provider "aws" {
  region            = "eu-central-1"
  s3_use_path_style = true
  max_retries       = 1
}

variable "secret" {
  default   = "planted-passphrase"
  sensitive = true
}

resource "aws_kms_key" "key" {}
resource "aws_vpc" "main" { cidr_block = "10.0.0.0/16" }
resource "aws_s3_bucket" "prefixed" { bucket_prefix = "m-" }
resource "aws_sns_topic" "named" {
  for_each = toset(["a", "z"])
  name     = each.key
}
resource "aws_cloudwatch_log_group" "plain" { name = "plain" }
resource "random_id" "quoted" {
  byte_length = 2
  prefix      = "a\", \"*\", \"arn:aws:s3:::b"
}
resource "random_id" "wild" {
  byte_length = 2
  prefix      = "*"
}
resource "random_string" "stars" {
  length           = 1
  upper            = false
  lower            = false
  numeric          = false
  override_special = "*"
}
resource "random_integer" "one" {
  min = 1
  max = 1
}
resource "random_shuffle" "pick" { input = ["*"] }
resource "terraform_data" "star" { input = "*" }

locals {
  key    = aws_kms_key.key.arn
  topics = [aws_sns_topic.named["z"].arn, aws_sns_topic.named["a"].arn]
}

resource "aws_iam_policy" "cut" {
  policy = jsonencode({ Version = "2012-10-17", Statement = [{ Effect = "Allow", Action = "s3:GetObject", Resource = "${substr(local.key, 0, 48)}*" }] })
}

resource "aws_iam_policy" "split" {
  policy = jsonencode({ Version = "2012-10-17", Statement = [{
    Effect   = "Allow"
    Action   = "s3:GetObject"
    Resource = "arn:aws:s3:::${element(split("-", local.key), 3)}${length(split("-", local.key))}"
  }] })
}

resource "aws_iam_policy" "replaced" {
  policy = jsonencode({ Version = "2012-10-17", Statement = [{
    Effect   = "Allow"
    Action   = "s3:GetObject"
    Resource = replace(aws_vpc.main.arn, "/vpc-[0-9a-f]+/", "*")
  }] })
}

resource "aws_iam_policy" "replaced_plainly" {
  policy = jsonencode({ Version = "2012-10-17", Statement = [{ Effect = "Allow", Action = "s3:GetObject", Resource = replace(local.key, "-", "*") }] })
}

resource "aws_iam_policy" "matched" {
  policy = jsonencode({ Version = "2012-10-17", Statement = [{
    Effect   = "Allow"
    Action   = "s3:GetObject"
    Resource = try(regex("^(.*/)[0-9a-f-]+$", local.key)[0], "none")
  }] })
}

resource "aws_iam_policy" "trimmed" {
  policy = jsonencode({ Version = "2012-10-17", Statement = [{
    Effect   = "Allow"
    Action   = "s3:GetObject"
    Resource = "${trimsuffix(local.key, substr(local.key, -12, -1))}*"
  }] })
}

resource "aws_iam_policy" "cased" {
  policy = jsonencode({ Version = "2012-10-17", Statement = [{
    Effect   = "Allow"
    Action   = "s3:GetObject"
    Resource = ["arn:aws:s3:::${upper(aws_kms_key.key.id)}", "arn:aws:s3:::a/${aws_kms_key.key.id}"]
  }] })
}

resource "aws_iam_policy" "hashed" {
  policy = jsonencode({ Version = "2012-10-17", Statement = [{ Effect = "Allow", Action = "s3:GetObject", Resource = "arn:aws:s3:::${md5(local.key)}" }] })
}

resource "aws_iam_policy" "branch" {
  policy = jsonencode({ Version = "2012-10-17", Statement = [{
    Effect   = "Allow"
    Action   = "s3:GetObject"
    Resource = startswith(aws_vpc.main.id, "vpc-") && length(aws_kms_key.key.id) == 36 ? "*" : local.key
  }] })
}

resource "aws_iam_policy" "compared" {
  policy = jsonencode({ Version = "2012-10-17", Statement = [{
    Effect   = "Allow"
    Action   = "s3:GetObject"
    Resource = random_integer.one.id == "1" ? "*" : local.key
  }] })
}

resource "aws_iam_policy" "tried" {
  policy = jsonencode({ Version = "2012-10-17", Statement = [{
    Effect   = "Allow"
    Action   = "s3:GetObject"
    Resource = try(["a", "*"][random_integer.one.result], local.key)
  }] })
}

resource "aws_iam_policy" "can" {
  policy = jsonencode({ Version = "2012-10-17", Statement = [{
    Effect   = "Allow"
    Action   = "s3:GetObject"
    Resource = can(tonumber(random_integer.one.id)) ? "*" : local.key
  }] })
}

resource "aws_iam_policy" "looked_up" {
  policy = jsonencode({ Version = "2012-10-17", Statement = [{
    Effect   = "Allow"
    Action   = "s3:GetObject"
    Resource = lookup({ "1" = "*" }, random_integer.one.id, local.key)
  }] })
}

resource "aws_iam_policy" "stars" {
  policy = jsonencode({ Version = "2012-10-17", Statement = [{
    Effect   = "Allow"
    Action   = "s3:GetObject"
    Resource = "arn:aws:s3:::${random_string.stars.result}"
  }] })
}

resource "aws_iam_policy" "wild_prefix" {
  policy = jsonencode({ Version = "2012-10-17", Statement = [{
    Effect   = "Allow"
    Action   = "s3:GetObject"
    Resource = "arn:aws:s3:::${random_id.wild.hex}"
  }] })
}

resource "aws_iam_policy" "shuffled" {
  policy = jsonencode({ Version = "2012-10-17", Statement = [{ Effect = "Allow", Action = "s3:GetObject", Resource = random_shuffle.pick.result[0] }] })
}

resource "aws_iam_policy" "passed_on" {
  policy = jsonencode({ Version = "2012-10-17", Statement = [{ Effect = "Allow", Action = "s3:GetObject", Resource = terraform_data.star.output }] })
}

resource "aws_iam_policy" "timestamp" {
  policy = jsonencode({ Version = "2012-10-17", Statement = [{
    Effect   = "Allow"
    Action   = "s3:GetObject"
    Resource = "${aws_s3_bucket.prefixed.arn}/${timestamp()}/${uuid()}"
  }] })
}

resource "aws_iam_policy" "converted" {
  policy = jsonencode({ Version = "2012-10-17", Statement = [{
    Effect   = "Allow"
    Action   = "s3:GetObject"
    Resource = "${aws_s3_bucket.prefixed.arn}/${(true ? 1 : "a") == 1 ? "number" : "*"}"
  }] })
}

resource "aws_iam_policy" "converted_list" {
  policy = jsonencode({ Version = "2012-10-17", Statement = [{
    Effect   = "Allow"
    Action   = "s3:GetObject"
    Resource = "${aws_s3_bucket.prefixed.arn}/${tolist([true, "a"])[0] == true ? "bool" : "*"}"
  }] })
}

resource "aws_iam_policy" "number" {
  policy = jsonencode({ Version = "2012-10-17", Statement = [{
    Effect   = "Allow"
    Action   = "s3:GetObject"
    Resource = "${aws_s3_bucket.prefixed.arn}/${1.50}/${9007199254740993}/${1 / 3}"
  }] })
}

resource "aws_iam_policy" "reordered" {
  policy = jsonencode({ Version = "2012-10-17", Statement = [{ Effect = "Allow", Action = "s3:GetObject", Resource = tolist(toset(local.topics))[0] }] })
}

resource "aws_iam_policy" "sorted" {
  policy = jsonencode({ Version = "2012-10-17", Statement = [{
    Effect   = "Allow"
    Action   = "s3:GetObject"
    Resource = sort(["arn:aws:s3:::m-a", aws_s3_bucket.prefixed.arn])[0]
  }] })
}

resource "aws_iam_policy" "deduplicated" {
  policy = jsonencode({ Version = "2012-10-17", Statement = [{
    Effect   = "Allow"
    Action   = "s3:GetObject"
    Resource = "arn:aws:s3:::a${length(toset([aws_kms_key.key.id, aws_kms_key.key.key_id]))}"
  }] })
}

resource "aws_iam_policy" "null_then_empty" {
  policy = jsonencode({ Version = "2012-10-17", Statement = [{
    Effect   = "Allow"
    Action   = "s3:GetObject"
    Resource = aws_cloudwatch_log_group.plain.kms_key_id == null ? aws_cloudwatch_log_group.plain.arn : "*"
  }] })
}

resource "aws_iam_policy" "generated_empty" {
  policy = jsonencode({ Version = "2012-10-17", Statement = [{
    Effect   = "Allow"
    Action   = "s3:GetObject"
    Resource = "arn:aws:s3:::${aws_vpc.main.ipv6_association_id}*"
  }] })
}

resource "aws_iam_policy" "sensitive" {
  policy = jsonencode({ Version = "2012-10-17", Statement = [{
    Effect   = "Allow"
    Action   = "s3:GetObject"
    Resource = "${aws_s3_bucket.prefixed.arn}/${upper(var.secret)}"
  }] })
}

resource "aws_iam_policy" "quoted" {
  policy = <<-JSON
    {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": "s3:GetObject", "Resource": ["arn:aws:s3:::${random_id.quoted.hex}"]}]}
  JSON
}

data "aws_iam_policy_document" "overridden" {
  source_policy_documents = [jsonencode({ Statement = [{ Sid = "S1", Effect = "Deny", Action = "s3:*", Resource = "*" }] })]
  statement {
    sid       = "S${random_integer.one.id}"
    actions   = ["s3:*"]
    resources = ["*"]
  }
}

resource "aws_iam_policy" "overridden" { policy = data.aws_iam_policy_document.overridden.json }
