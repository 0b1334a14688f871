variable "environment" {
  type = string
}

data "terraform_remote_state" "cluster" {
  backend = "s3"
  config = {
    bucket = "acme-states"
    key    = "${var.environment}/cluster.tfstate"
    region = "eu-central-1"
  }
}

resource "terraform_data" "app" {
  input = { cluster = data.terraform_remote_state.cluster.outputs.endpoint, replicas = 2 }
}

output "url" {
  value = "https://shop.${terraform_data.app.output.cluster}"
}
