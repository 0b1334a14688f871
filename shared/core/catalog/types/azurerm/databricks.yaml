azurerm_databricks_access_connector: {access: grant}
azurerm_databricks_virtual_network_peering: {access: grant}
azurerm_databricks_workspace: {access: exposes}
azurerm_databricks_workspace_customer_managed_key: {access: none}
azurerm_databricks_workspace_root_dbfs_customer_managed_key: {access: none}
