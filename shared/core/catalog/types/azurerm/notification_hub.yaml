azurerm_notification_hub: {access: attributes}
azurerm_notification_hub_authorization_rule: {access: grant}
azurerm_notification_hub_namespace: {access: none}
