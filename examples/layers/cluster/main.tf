variable "environment" {
  type = string
}

data "terraform_remote_state" "network" {
  backend = "s3"
  config = {
    bucket = "acme-states"
    key    = "${var.environment}/network.tfstate"
    region = "eu-central-1"
  }
}

resource "terraform_data" "cluster" {
  input = { vpc = data.terraform_remote_state.network.outputs.vpc_id, nodes = 3 }

  # Like the quota of a cloud, this is only noticed by the apply.
  lifecycle {
    postcondition {
      condition     = self.output.nodes <= 10
      error_message = "The quota is 10 nodes."
    }
  }
}

output "endpoint" {
  value = "${terraform_data.cluster.id}.${terraform_data.cluster.output.vpc}.example.com"
}
