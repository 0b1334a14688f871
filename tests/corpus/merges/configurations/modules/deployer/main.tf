variable "name" { type = string }
variable "functions" { type = list(string) }

resource "aws_iam_policy" "deploy" {
  name   = var.name
  policy = templatefile("${path.module}/deploy.json.tpl", { functions = jsonencode(var.functions) })
}

output "arn" { value = aws_iam_policy.deploy.arn }
