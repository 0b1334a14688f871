# Only Terragrunt itself uses this backend. In plangate, each workspace has its own state.
remote_state {
  backend  = "local"
  generate = { path = "backend.tf", if_exists = "overwrite_terragrunt" }
  config   = { path = "${get_parent_terragrunt_dir()}/states/${path_relative_to_include()}.tfstate" }
}

terraform {
  source = "${get_parent_terragrunt_dir()}/modules//${basename(get_terragrunt_dir())}"
}

inputs = {
  environment = dirname(path_relative_to_include())
}
