aws_appflow_connector_profile:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: grant

aws_appflow_flow:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: exposes
