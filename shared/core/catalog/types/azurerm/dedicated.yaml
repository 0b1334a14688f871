azurerm_dedicated_hardware_security_module: {access: none}
azurerm_dedicated_host: {access: none}
azurerm_dedicated_host_group: {access: none}
