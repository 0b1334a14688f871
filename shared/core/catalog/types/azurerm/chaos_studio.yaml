azurerm_chaos_studio_capability: {access: none}
azurerm_chaos_studio_experiment: {access: attributes}
azurerm_chaos_studio_target: {access: none}
