variable "app" { type = string }
variable "key" { type = string }
variable "initial" { default = null }

resource "random_password" "generated" {
  length = 40
}

resource "aws_ssm_parameter" "stored" {
  name  = "/${var.app}/${var.key}"
  type  = "SecureString"
  value = var.initial == null ? random_password.generated.result : var.initial
  lifecycle {
    ignore_changes = [value]
  }
}

output "arn" { value = aws_ssm_parameter.stored.arn }
