azurerm_network_connection_monitor: {access: none}
azurerm_network_ddos_protection_plan: {access: limits}
azurerm_network_function_azure_traffic_collector: {access: none}
azurerm_network_function_collector_policy: {access: none}
azurerm_network_interface: {access: attributes}
azurerm_network_interface_application_gateway_backend_address_pool_association: {access: grant}
azurerm_network_interface_application_security_group_association: {access: grant}
azurerm_network_interface_backend_address_pool_association: {access: grant}
azurerm_network_interface_nat_rule_association: {access: grant}
azurerm_network_interface_security_group_association: {access: grant}
azurerm_network_manager: {access: none}
azurerm_network_manager_admin_rule: {access: either}
azurerm_network_manager_admin_rule_collection: {access: either}
azurerm_network_manager_connectivity_configuration: {access: grant}
azurerm_network_manager_deployment: {access: grant}
azurerm_network_manager_ipam_pool: {access: none}
azurerm_network_manager_ipam_pool_static_cidr: {access: none}
azurerm_network_manager_management_group_connection: {access: grant}
azurerm_network_manager_network_group: {access: none}
azurerm_network_manager_routing_configuration: {access: either}
azurerm_network_manager_routing_rule: {access: either}
azurerm_network_manager_routing_rule_collection: {access: either}
azurerm_network_manager_scope_connection: {access: grant}
azurerm_network_manager_security_admin_configuration: {access: limits}
azurerm_network_manager_static_member: {access: grant}
azurerm_network_manager_subscription_connection: {access: grant}
azurerm_network_manager_verifier_workspace: {access: none}
azurerm_network_manager_verifier_workspace_reachability_analysis_intent: {access: none}
azurerm_network_packet_capture: {access: grant}
azurerm_network_profile: {access: none}
azurerm_network_security_group: {access: either}
azurerm_network_security_perimeter: {access: limits}
azurerm_network_security_perimeter_access_rule: {access: grant}
azurerm_network_security_perimeter_association: {access: limits}
azurerm_network_security_perimeter_profile: {access: limits}

azurerm_network_security_rule:
  access: either
  constraints:
    - {id: denies-all, reason: access-lost, text: "it comes first, and matches all traffic",
       if: {priority: 100, protocol: "*", source_address_prefix: "*", destination_address_prefix: "*", destination_port_range: "*", access: Deny}}

azurerm_network_watcher: {access: none}

azurerm_network_watcher_flow_log:
  access: attributes
  harms:
    - {reason: monitoring-reduced, subject: Logging, change: turned-off, paths: [.enabled]}
    - {reason: monitoring-reduced, subject: Logging, change: deleted}
