azurerm_iotcentral_application: {access: attributes}
azurerm_iotcentral_application_network_rule_set: {access: either}
azurerm_iotcentral_organization: {access: none}
