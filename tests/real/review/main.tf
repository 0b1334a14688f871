# Each value that starts with `computed-` depends on the secret, and has no mark.
variable "token" {
  sensitive = true
}

data "cloudinit_config" "web" {
  for_each      = toset(["a"])
  gzip          = false
  base64_encode = false
  part {
    content = "join --with ${var.token}"
  }
}

locals {
  script = data.cloudinit_config.web["a"].rendered
  stage  = "from-a-local"
}

module "digest" {
  source = "./digest"
  text   = data.cloudinit_config.web["a"].rendered
  name   = "through-a-module"
}

resource "terraform_data" "direct" {
  input            = "computed-${md5("1${data.cloudinit_config.web["a"].rendered}")}"
  triggers_replace = "a-constant"
}

resource "terraform_data" "local" {
  input            = "computed-${md5("2${local.script}")}"
  triggers_replace = local.stage
}

resource "terraform_data" "keyed" {
  for_each = toset(["computed-${md5("3${local.script}")}"])
}

resource "terraform_data" "module" {
  input            = module.digest.digest
  triggers_replace = module.digest.name
}

resource "archive_file" "dynamic" {
  type        = "zip"
  output_path = "out.zip"
  source {
    content  = "static"
    filename = "a"
  }
  dynamic "source" {
    for_each = [local.script]
    content {
      content  = "computed-${md5("4${source.value}")}"
      filename = "b"
    }
  }
}

output "digest" {
  value = "computed-${md5("5${local.script}")}"
}
