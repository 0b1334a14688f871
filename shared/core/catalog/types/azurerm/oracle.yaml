azurerm_oracle_autonomous_database: {access: attributes}
azurerm_oracle_autonomous_database_backup: {access: none}
azurerm_oracle_autonomous_database_clone_from_backup: {access: attributes}
azurerm_oracle_autonomous_database_clone_from_database: {access: attributes}
azurerm_oracle_cloud_vm_cluster: {access: attributes}
azurerm_oracle_exadata_infrastructure: {access: none}
azurerm_oracle_exascale_database_storage_vault: {access: none}
azurerm_oracle_resource_anchor: {access: none}
