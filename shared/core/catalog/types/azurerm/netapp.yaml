azurerm_netapp_account: {access: attributes}
azurerm_netapp_account_encryption: {access: attributes}
azurerm_netapp_backup_policy: {access: none}
azurerm_netapp_backup_vault: {access: none}
azurerm_netapp_pool: {access: none}
azurerm_netapp_snapshot: {access: none}
azurerm_netapp_snapshot_policy: {access: none}
azurerm_netapp_volume: {access: attributes}
azurerm_netapp_volume_bucket: {not_in_schema: later, access: grant}
azurerm_netapp_volume_bucket_with_server: {not_in_schema: later, access: grant}
azurerm_netapp_volume_group_oracle: {access: attributes}
azurerm_netapp_volume_group_sap_hana: {access: attributes}
azurerm_netapp_volume_quota_rule: {access: none}
