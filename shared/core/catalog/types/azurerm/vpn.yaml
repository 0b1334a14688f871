azurerm_vpn_gateway: {access: exposes}
azurerm_vpn_gateway_connection: {access: grant}
azurerm_vpn_gateway_nat_rule: {access: grant}
azurerm_vpn_server_configuration: {access: either}
azurerm_vpn_server_configuration_policy_group: {access: grant}
azurerm_vpn_site: {access: either}
