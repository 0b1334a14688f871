variable "create" {
  type    = bool
  default = true
}

variable "name" {
  type = string
}

variable "tags" {
  type    = map(string)
  default = {}
}

variable "mutable" {
  type    = bool
  default = false
}

variable "force_delete" {
  type    = bool
  default = null
}

variable "pullers" {
  type    = list(string)
  default = null
}

variable "keep" {
  type    = object({ images = number, prefixes = optional(list(string), ["v"]) })
  default = null
}

locals {
  create = var.create
}

data "aws_caller_identity" "this" {}

resource "aws_ecr_repository" "this" {
  count                = local.create ? 1 : 0
  name                 = var.name
  image_tag_mutability = var.mutable ? "MUTABLE" : "IMMUTABLE"
  force_delete         = var.force_delete
  tags                 = merge({ Module = "repository" }, var.tags)
  encryption_configuration {
    encryption_type = "AES256"
  }
  image_scanning_configuration {
    scan_on_push = true
  }
}

data "aws_iam_policy_document" "pull" {
  count = local.create ? 1 : 0
  statement {
    actions = ["ecr:BatchGetImage", "ecr:GetDownloadUrlForLayer"]
    principals {
      type        = "AWS"
      identifiers = var.pullers != null ? var.pullers : ["arn:aws:iam::${data.aws_caller_identity.this.account_id}:root"]
    }
  }
}

resource "aws_ecr_repository_policy" "this" {
  count      = local.create ? 1 : 0
  repository = aws_ecr_repository.this[0].name
  policy     = data.aws_iam_policy_document.pull[0].json
}

resource "aws_ecr_lifecycle_policy" "this" {
  count      = local.create && var.keep != null ? 1 : 0
  repository = aws_ecr_repository.this[0].name
  policy = jsonencode({ rules = [{
    rulePriority = 1
    action       = { type = "expire" }
    selection    = { tagStatus = "tagged", tagPrefixList = var.keep.prefixes, countType = "imageCountMoreThan", countNumber = var.keep.images }
  }] })
}

output "url" {
  value = try(aws_ecr_repository.this[0].repository_url, null)
}
