azurerm_maintenance_assignment_dedicated_host: {access: none}
azurerm_maintenance_assignment_dynamic_scope: {access: none}
azurerm_maintenance_assignment_virtual_machine: {access: none}
azurerm_maintenance_assignment_virtual_machine_scale_set: {access: none}
azurerm_maintenance_configuration: {access: attributes}
