azurerm_frontdoor: {access: exposes}
azurerm_frontdoor_custom_https_configuration: {access: none}
azurerm_frontdoor_firewall_policy: {access: limits}
azurerm_frontdoor_rules_engine: {access: none}
