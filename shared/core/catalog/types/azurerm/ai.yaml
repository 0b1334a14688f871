azurerm_ai_foundry: {access: attributes}
azurerm_ai_foundry_project: {access: attributes}
azurerm_ai_services: {access: attributes}
