variable "environment" {
  type = string
}

resource "terraform_data" "vpc" {
  input = { name = var.environment, cidr = "10.0.0.0/16" }
}

output "vpc_id" {
  value = "vpc-${terraform_data.vpc.id}"
}
