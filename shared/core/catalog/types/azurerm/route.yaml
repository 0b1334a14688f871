azurerm_route: {access: either}
azurerm_route_filter: {access: either}
azurerm_route_map: {access: either}
azurerm_route_server: {access: exposes}
azurerm_route_server_bgp_connection: {access: grant}
azurerm_route_table: {access: either}
