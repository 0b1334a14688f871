azurerm_mongo_cluster: {access: attributes}
azurerm_mongo_cluster_firewall_rule: {access: grant}
azurerm_mongo_cluster_user: {access: grant}
