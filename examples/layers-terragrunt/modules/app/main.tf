variable "endpoint" {
  type = string
}

resource "terraform_data" "app" {
  input = { cluster = var.endpoint, replicas = 2 }
}

output "url" {
  value = "https://shop.${terraform_data.app.output.cluster}"
}
