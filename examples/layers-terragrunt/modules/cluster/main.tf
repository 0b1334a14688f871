variable "vpc_id" {
  type = string
}

resource "terraform_data" "cluster" {
  input = { vpc = var.vpc_id, nodes = 3 }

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
