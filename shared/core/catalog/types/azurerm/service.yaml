azurerm_service_fabric_cluster: {access: none}
azurerm_service_fabric_managed_cluster: {access: attributes}
azurerm_service_plan: {access: none}
