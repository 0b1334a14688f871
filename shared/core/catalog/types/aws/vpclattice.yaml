aws_vpclattice_access_log_subscription: {access: none}

aws_vpclattice_auth_policy:
  name: {scope: global, attributes: [resource_identifier], second_creation: overwrites}
  access: part
  access_rules: {targets: [resource_identifier], attributes: {policy: {document: default}}, harmless: [state]}

aws_vpclattice_domain_verification: {access: none}
aws_vpclattice_listener: {access: grant}
aws_vpclattice_listener_rule: {access: grant}
aws_vpclattice_resource_configuration: {access: grant}
aws_vpclattice_resource_gateway: {access: attributes}

aws_vpclattice_resource_policy:
  name: {scope: global, attributes: [resource_arn], second_creation: overwrites}
  access: part
  access_rules: {targets: [resource_arn], attributes: {policy: {document: nothing}}}

aws_vpclattice_service:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: attributes

aws_vpclattice_service_network:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: attributes

aws_vpclattice_service_network_resource_association: {access: grant}
aws_vpclattice_service_network_service_association: {access: grant}
aws_vpclattice_service_network_vpc_association: {access: grant}

aws_vpclattice_target_group:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: none

aws_vpclattice_target_group_attachment: {access: grant}
