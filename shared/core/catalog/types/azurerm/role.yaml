azurerm_role_assignment: {access: grant}
azurerm_role_definition: {access: either}
azurerm_role_management_policy: {access: either}
