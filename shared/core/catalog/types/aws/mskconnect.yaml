aws_mskconnect_connector:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: attributes

aws_mskconnect_custom_plugin:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: none

aws_mskconnect_worker_configuration:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: none
