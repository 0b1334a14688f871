include "root" {
  path = find_in_parent_folders("root.hcl")
}

dependency "cluster" {
  config_path = "../cluster"

  # A pull request shows a plan with this value until the cluster exists. No apply gets it.
  mock_outputs = { endpoint = "mock.example.com" }
}

inputs = {
  endpoint = dependency.cluster.outputs.endpoint
}
