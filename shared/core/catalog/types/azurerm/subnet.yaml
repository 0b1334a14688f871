azurerm_subnet:
  former_attributes: [enforce_private_link_endpoint_network_policies, enforce_private_link_service_network_policies]
  access: attributes
  access_rules:
    attributes: {enforce_private_link_endpoint_network_policies: limit, enforce_private_link_service_network_policies: limit,
      private_endpoint_network_policies: limit, private_link_service_network_policies_enabled: limit}

azurerm_subnet_nat_gateway_association: {access: grant}
azurerm_subnet_network_security_group_association: {access: limits}
azurerm_subnet_route_table_association: {access: either}
azurerm_subnet_service_endpoint_storage_policy: {access: limits}
