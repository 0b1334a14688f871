azurerm_express_route_circuit: {access: attributes}
azurerm_express_route_circuit_authorization: {access: grant}
azurerm_express_route_circuit_connection: {access: grant}
azurerm_express_route_circuit_peering: {access: grant}
azurerm_express_route_connection: {access: grant}
azurerm_express_route_gateway: {access: exposes}
azurerm_express_route_port: {access: attributes}
azurerm_express_route_port_authorization: {access: grant}
