aws_schemas_discoverer: {access: none}

aws_schemas_registry:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: none

aws_schemas_registry_policy:
  name: {scope: region, attributes: [registry_name], second_creation: either}
  access: part
  access_rules: {targets: [registry_name], attributes: {policy: {document: nothing}}}

aws_schemas_schema:
  name: {scope: region, attributes: [registry_name, name], second_creation: either}
  access: none
