include "root" {
  path = find_in_parent_folders("root.hcl")
}

dependency "network" {
  config_path = "../network"

  # A pull request shows a plan with this value until the network exists. No apply gets it.
  mock_outputs = { vpc_id = "vpc-mock" }
}

inputs = {
  vpc_id = dependency.network.outputs.vpc_id
}
