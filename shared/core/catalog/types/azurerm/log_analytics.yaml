azurerm_log_analytics_cluster: {access: attributes}
azurerm_log_analytics_cluster_customer_managed_key: {access: none}
azurerm_log_analytics_data_export_rule: {access: grant}
azurerm_log_analytics_datasource_windows_event: {access: none}
azurerm_log_analytics_datasource_windows_performance_counter: {access: none}
azurerm_log_analytics_linked_service: {access: attributes}
azurerm_log_analytics_linked_storage_account: {access: none}
azurerm_log_analytics_query_pack: {access: none}
azurerm_log_analytics_query_pack_query: {access: none, deletion: {disposable: true}}
azurerm_log_analytics_saved_search: {access: none, deletion: {disposable: true}}
azurerm_log_analytics_solution: {access: none}
azurerm_log_analytics_storage_insights: {access: none}

azurerm_log_analytics_workspace:
  access: attributes
  harms:
    - {reason: monitoring-reduced, subject: The daily log quota, change: {falls: 10}, paths: [.daily_quota_gb]}
  deletion:
    remains:
      - {data: unknown}

azurerm_log_analytics_workspace_table: {access: none}
azurerm_log_analytics_workspace_table_custom_log: {access: none}
