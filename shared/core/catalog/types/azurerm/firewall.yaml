azurerm_firewall: {access: either}
azurerm_firewall_application_rule_collection: {access: either}
azurerm_firewall_nat_rule_collection: {access: grant}
azurerm_firewall_network_rule_collection: {access: either}
azurerm_firewall_policy: {access: either}
azurerm_firewall_policy_rule_collection_group: {access: either}
