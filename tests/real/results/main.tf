# Each file beside this one passes these secrets to one provider, and copies all that it returns into a resource.
variable "tag" {}

variable "keys" {
  sensitive = true
  default   = "k7Hq2mPzX94vLw,Zt4q8w"
}

variable "document" {
  sensitive = true
  default   = <<-YAML
    broker:
      cookie: Rw7x2q
      realm: quince
      seeds:
        - kd83hsPq01xZ
      users: [Pq81mmZx77aa, {login: "Hazel\x2dWren-4471"}]
  YAML
}

locals {
  split  = split(",", var.keys)
  nested = { consumers = [{ keys = local.split }] }
  json   = jsonencode(yamldecode(var.document))
  forms  = { split = local.split[1], nested = yamlencode(local.nested), yaml = var.document, json = local.json }
}

resource "terraform_data" "results" {
  input = { tag = var.tag, results = local.results }
}
