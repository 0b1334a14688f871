azurerm_consumption_budget_management_group: {access: none}
azurerm_consumption_budget_resource_group: {access: none}
azurerm_consumption_budget_subscription: {access: none}
