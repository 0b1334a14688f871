azurerm_relay_hybrid_connection: {access: grant}
azurerm_relay_hybrid_connection_authorization_rule: {access: grant}
azurerm_relay_namespace: {access: none}
azurerm_relay_namespace_authorization_rule: {access: grant}
