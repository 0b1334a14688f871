azurerm_traffic_manager_azure_endpoint: {access: exposes}
azurerm_traffic_manager_external_endpoint: {access: exposes}
azurerm_traffic_manager_nested_endpoint: {access: exposes}
azurerm_traffic_manager_profile: {access: exposes}
