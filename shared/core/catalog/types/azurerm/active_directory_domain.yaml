azurerm_active_directory_domain_service: {access: attributes}
azurerm_active_directory_domain_service_replica_set: {access: none}
azurerm_active_directory_domain_service_trust: {access: grant}
