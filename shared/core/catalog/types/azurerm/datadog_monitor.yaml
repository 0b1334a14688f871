azurerm_datadog_monitor: {access: attributes}
azurerm_datadog_monitor_sso_configuration: {access: grant}
azurerm_datadog_monitor_tag_rule: {access: none}
