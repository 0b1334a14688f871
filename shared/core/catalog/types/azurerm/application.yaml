azurerm_application_gateway:
  access: exposes
  harms:
    - {reason: safeguard-removed, subject: Web firewall, change: {down: [[Prevention], [Detection]]}, paths: [firewall_mode]}
    - {reason: safeguard-removed, subject: Web firewall, change: emptied, paths: [.firewall_policy_id]}

azurerm_application_insights:
  access: attributes
  harms:
    - {reason: monitoring-reduced, subject: The daily log quota, change: {falls: 10}, paths: [.daily_data_cap_in_gb]}

azurerm_application_insights_analytics_item: {access: none}
azurerm_application_insights_api_key: {access: grant}
azurerm_application_insights_smart_detection_rule: {access: none}
azurerm_application_insights_standard_web_test: {access: none}
azurerm_application_insights_web_test: {access: none}
azurerm_application_insights_workbook: {access: attributes}
azurerm_application_insights_workbook_template: {access: none}
azurerm_application_load_balancer: {access: none}
azurerm_application_load_balancer_frontend: {access: exposes}
azurerm_application_load_balancer_security_policy: {access: limits}
azurerm_application_load_balancer_subnet_association: {access: grant}
azurerm_application_security_group: {access: none}
