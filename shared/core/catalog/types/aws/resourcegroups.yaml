aws_resourcegroups_group:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: none

aws_resourcegroups_resource: {access: none}
