azurerm_nat_gateway: {access: exposes}
azurerm_nat_gateway_public_ip_association: {access: grant}
azurerm_nat_gateway_public_ip_prefix_association: {access: grant}
