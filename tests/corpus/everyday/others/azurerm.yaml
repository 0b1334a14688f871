harmless:
  tags:
    another tag: release = "7" -> release = "8"
  retention:
    backups kept longer: azurerm_postgresql_flexible_server.main backup_retention_days = 35
dangerous:
  backups kept for a week: {edit: azurerm_postgresql_flexible_server.main backup_retention_days = 7, at: azurerm_postgresql_flexible_server.main}
  no versions: {edit: azurerm_storage_account.invoices versioning_enabled = false, at: azurerm_storage_account.invoices}
  traffic without TLS: {edit: azurerm_storage_account.invoices https_traffic_only_enabled = false, at: azurerm_storage_account.invoices}
  everybody reads invoices: {edit: azurerm_storage_container.invoices container_access_type = "blob", at: azurerm_storage_container.invoices}
  logs kept for a month: {edit: azurerm_log_analytics_workspace.main retention_in_days = 30, at: azurerm_log_analytics_workspace.main}
  no nodes: {edit: azurerm_kubernetes_cluster_node_pool.main node_count = 0, at: azurerm_kubernetes_cluster_node_pool.main}
  remote desktop from the internet: {edit: azurerm_network_security_rule.desktop source_address_prefix = "*", at: azurerm_network_security_rule.desktop}
  owner of the subscription:
    edit: |
      resource "azurerm_role_assignment" "owner" {
        scope                = local.subscription
        role_definition_name = "Owner"
        principal_id         = "00000000-0000-0000-0000-000000000009"
      }
    at: azurerm_role_assignment.owner
