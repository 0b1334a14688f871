variable "grants" {
  type = list(object({ effect = optional(string, "Allow"), actions = set(string), resources = list(string), max_age = optional(string) }))
}

variable "version_of_language" {
  type     = string
  default  = "2012-10-17"
  nullable = false
}

data "aws_iam_policy_document" "this" {
  version = var.version_of_language
  dynamic "statement" {
    for_each = var.grants
    content {
      effect    = statement.value.effect
      actions   = statement.value.actions
      resources = statement.value.resources
      dynamic "condition" {
        for_each = statement.value.max_age[*]
        content {
          test     = "NumericLessThan"
          variable = "aws:MultiFactorAuthAge"
          values   = [condition.value]
        }
      }
    }
  }
}

resource "aws_iam_policy" "this" { policy = data.aws_iam_policy_document.this.json }
