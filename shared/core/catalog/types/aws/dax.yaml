aws_dax_cluster:
  name: {scope: region, attributes: [cluster_name], ignore_case: [cluster_name], second_creation: fails}
  access: attributes

aws_dax_parameter_group:
  name: {scope: region, attributes: [name], ignore_case: [name], second_creation: fails}
  access: none

aws_dax_subnet_group:
  name: {scope: region, attributes: [name], ignore_case: [name], second_creation: fails}
  access: none
