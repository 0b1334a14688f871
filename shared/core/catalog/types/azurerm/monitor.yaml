azurerm_monitor_aad_diagnostic_setting: {access: attributes}

azurerm_monitor_action_group:
  access: attributes
  harms:
    - {reason: monitoring-reduced, subject: Alerting, change: turned-off, paths: [.enabled]}
    - {reason: monitoring-reduced, subject: Alerting, change: fewer, paths: [.*_receiver]}
    - {reason: monitoring-reduced, subject: Alerting, change: deleted}

azurerm_monitor_activity_log_alert: {access: none}
azurerm_monitor_alert_processing_rule_action_group: {access: none}

azurerm_monitor_alert_processing_rule_suppression:
  access: none
  constraints:
    - {id: mutes-all, reason: monitoring-reduced, text: "it mutes all alerts of its scopes",
       if: {condition: unset, schedule: unset, enabled: true}}

azurerm_monitor_alert_prometheus_rule_group: {access: none}
azurerm_monitor_autoscale_setting: {access: none}
azurerm_monitor_data_collection_endpoint: {access: attributes}
azurerm_monitor_data_collection_rule: {access: attributes}
azurerm_monitor_data_collection_rule_association: {access: none}

azurerm_monitor_diagnostic_setting:
  access: attributes
  harms:
    - {reason: monitoring-reduced, subject: Metrics, change: fewer, paths: [.enabled_metric, .metric]}

azurerm_monitor_metric_alert: {access: none}
azurerm_monitor_private_link_scope: {access: attributes}
azurerm_monitor_private_link_scoped_service: {access: none}
azurerm_monitor_scheduled_query_rules_alert: {access: attributes}
azurerm_monitor_scheduled_query_rules_alert_v2: {access: attributes}
azurerm_monitor_scheduled_query_rules_log: {access: attributes}
azurerm_monitor_smart_detector_alert_rule: {access: none}
azurerm_monitor_workspace: {access: attributes}
