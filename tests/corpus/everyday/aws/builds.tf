resource "aws_ecr_repository" "app" {
  name                 = "catalog"
  image_tag_mutability = "IMMUTABLE"
  image_scanning_configuration {
    scan_on_push = true
  }
}

resource "aws_ecr_lifecycle_policy" "app" {
  repository = aws_ecr_repository.app.name
  policy = jsonencode({
    rules = [{
      rulePriority = 1
      selection    = { tagStatus = "untagged", countType = "sinceImagePushed", countUnit = "days", countNumber = 14 }
      action       = { type = "expire" }
    }]
  })
}

resource "aws_iam_openid_connect_provider" "github" {
  url             = "https://token.actions.githubusercontent.com"
  client_id_list  = ["sts.amazonaws.com"]
  thumbprint_list = ["ffffffffffffffffffffffffffffffffffffffff"]
}

data "aws_iam_policy_document" "github" {
  statement {
    actions = ["sts:AssumeRoleWithWebIdentity"]
    principals {
      type        = "Federated"
      identifiers = [aws_iam_openid_connect_provider.github.arn]
    }
    condition {
      test     = "StringLike"
      variable = "token.actions.githubusercontent.com:sub"
      values   = ["repo:shop-example/catalog:ref:refs/heads/main"]
    }
  }
}

resource "aws_iam_role" "github" {
  name               = "catalog-github"
  assume_role_policy = data.aws_iam_policy_document.github.json
}

data "aws_iam_policy_document" "push" {
  statement {
    actions   = ["ecr:PutImage", "ecr:InitiateLayerUpload", "ecr:UploadLayerPart", "ecr:CompleteLayerUpload"]
    resources = [aws_ecr_repository.app.arn]
  }
}

resource "aws_iam_policy" "push" {
  name   = "catalog-push"
  policy = data.aws_iam_policy_document.push.json
}

resource "aws_iam_role_policy_attachment" "github" {
  role       = aws_iam_role.github.name
  policy_arn = aws_iam_policy.push.arn
}

module "role" {
  source  = "./modules/service_role"
  name    = "catalog-preview"
  service = "codebuild.amazonaws.com"
  policy  = data.aws_iam_policy_document.push.json
}

resource "aws_codebuild_project" "preview" {
  name           = "catalog-preview"
  service_role   = module.role.arn
  build_timeout  = 20
  source_version = "main"
  source {
    type            = "GITHUB"
    location        = "https://github.com/shop-example/catalog.git"
    git_clone_depth = 1
  }
  artifacts {
    type = "NO_ARTIFACTS"
  }
  environment {
    type         = "LINUX_CONTAINER"
    compute_type = "BUILD_GENERAL1_SMALL"
    image        = "aws/codebuild/standard:6.0"
  }
  lifecycle {
    # The emulator does not store it.
    ignore_changes = [queued_timeout]
  }
}

resource "aws_ssm_parameter" "importer_version" {
  name           = "/catalog/importer/version"
  type           = "String"
  insecure_value = "2.2.0"
}
