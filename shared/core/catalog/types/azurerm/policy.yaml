azurerm_policy_definition: {access: limits}
azurerm_policy_set_definition: {access: limits}
azurerm_policy_virtual_machine_configuration_assignment: {access: none}
