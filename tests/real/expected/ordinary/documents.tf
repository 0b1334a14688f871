# Policies that the provider renders during the apply.

resource "aws_iam_policy" "rendered" {
  for_each = {
    plain      = data.aws_iam_policy_document.plain.json
    minified   = data.aws_iam_policy_document.plain.minified_json
    dynamic    = data.aws_iam_policy_document.dynamic.json
    negated    = data.aws_iam_policy_document.negated.json
    sourced    = data.aws_iam_policy_document.sourced.json
    overridden = data.aws_iam_policy_document.overridden.json
    waiting    = data.aws_iam_policy_document.waiting.json
    joined     = join("", data.aws_iam_policy_document.counted[*].json)
  }
  policy = each.value
}

data "aws_iam_policy_document" "plain" {
  statement {
    sid       = "Read"
    actions   = ["s3:GetObject", "s3:ListBucket"]
    resources = [aws_s3_bucket.data.arn, "${aws_s3_bucket.data.arn}/home/&{aws:username}/*"]
  }
}

data "aws_iam_policy_document" "dynamic" {
  dynamic "statement" {
    for_each = aws_sqs_queue.lane
    iterator = lane
    content {
      sid       = title(lane.key)
      actions   = ["sqs:SendMessage"]
      resources = [lane.value.arn]
      dynamic "condition" {
        for_each = lane.key == "fast" ? [aws_vpc.main.id] : []
        content {
          test     = "StringEquals"
          variable = "aws:SourceVpc"
          values   = [condition.value]
        }
      }
    }
  }
}

data "aws_iam_policy_document" "negated" {
  policy_id = "Fence"
  statement {
    effect        = "Deny"
    not_actions   = ["s3:List*"]
    not_resources = aws_s3_bucket.shard[*].arn
  }
}

data "aws_iam_policy_document" "sourced" {
  source_policy_documents = [data.aws_iam_policy_document.plain.json, aws_iam_policy.heredoc.policy]
  statement {
    actions   = ["kms:Decrypt"]
    resources = [aws_kms_key.data.arn]
  }
}

data "aws_iam_policy_document" "overridden" {
  source_policy_documents   = [data.aws_iam_policy_document.sourced.json]
  override_policy_documents = [jsonencode({ Statement = [{ Sid = "Read", Effect = "Deny", Action = "s3:*", Resource = aws_s3_bucket.prefixed.arn }] })]
}

data "aws_iam_policy_document" "waiting" {
  depends_on = [aws_s3_bucket.data]
  statement {
    actions   = ["s3:ListAllMyBuckets"]
    resources = ["*"]
  }
}

data "aws_iam_policy_document" "counted" {
  count = var.stage == "test" ? 1 : 0
  statement {
    actions   = ["logs:PutLogEvents"]
    resources = ["${aws_cloudwatch_log_group.app.arn}:log-stream:*"]
  }
}

data "aws_iam_policy_document" "trust" {
  statement {
    actions = ["sts:AssumeRole"]
    principals {
      type        = "AWS"
      identifiers = [aws_iam_user.ci.arn, aws_iam_role.pathed.arn]
    }
    condition {
      test     = "StringEquals"
      variable = "sts:ExternalId"
      values   = [random_uuid.external.result]
    }
    condition {
      test     = "StringLike"
      variable = "aws:userid"
      values   = ["${aws_iam_role.pathed.unique_id}:*", aws_iam_user.ci.unique_id]
    }
  }
}

resource "aws_iam_role" "trusting" { assume_role_policy = data.aws_iam_policy_document.trust.json }

data "aws_iam_policy_document" "shared" {
  for_each = { key = "kms:*", repository = "ecr:BatchGetImage" }
  statement {
    actions   = [each.value]
    resources = each.key == "key" ? ["*"] : null
    principals {
      type        = "AWS"
      identifiers = ["arn:aws:iam::${local.account}:root"]
    }
    principals {
      type        = "AWS"
      identifiers = [aws_iam_role.app.arn]
    }
  }
}

resource "aws_kms_key" "shared" { policy = data.aws_iam_policy_document.shared["key"].json }

resource "aws_ecr_repository_policy" "web" {
  repository = aws_ecr_repository.web.name
  policy     = data.aws_iam_policy_document.shared["repository"].json
}

module "grant" {
  source   = "./grant"
  for_each = aws_sqs_queue.lane
  grants   = [{ actions = ["sqs:ReceiveMessage"], resources = [each.value.arn], max_age = 3600 }]
}

module "team" {
  source = "./team"
  name   = "near"
  bucket = aws_s3_bucket.data
}

# Its data sources are read during the apply.
module "far_team" {
  source     = "./team"
  providers  = { aws = aws.ireland }
  depends_on = [aws_s3_bucket.data]
  name       = "far"
  bucket     = aws_s3_bucket.prefixed
}

resource "aws_iam_policy" "output" {
  policy = jsonencode({ Version = "2012-10-17", Statement = [{
    Effect   = "Allow"
    Action   = "sns:Publish"
    Resource = [module.team.topic.arn, module.far_team.topic.arn]
  }] })
}
