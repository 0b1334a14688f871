variable "text" {}
variable "name" {}

output "digest" {
  value = "computed-${sha1(var.text)}"
}

output "name" {
  value = var.name
}
