azurerm_cognitive_account: {access: attributes}
azurerm_cognitive_account_customer_managed_key: {access: none}
azurerm_cognitive_account_project: {access: attributes}
azurerm_cognitive_account_rai_blocklist: {access: none}
azurerm_cognitive_account_rai_policy: {access: attributes}
azurerm_cognitive_deployment: {access: none}
