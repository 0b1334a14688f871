azurerm_virtual_desktop_application: {access: attributes}
azurerm_virtual_desktop_application_group: {access: none}
azurerm_virtual_desktop_host_pool: {access: attributes}
azurerm_virtual_desktop_host_pool_registration_info: {access: grant}
azurerm_virtual_desktop_scaling_plan: {access: none}
azurerm_virtual_desktop_scaling_plan_host_pool_association: {access: none}
azurerm_virtual_desktop_workspace: {access: attributes}
azurerm_virtual_desktop_workspace_application_group_association: {access: grant}
azurerm_virtual_hub: {access: none}
azurerm_virtual_hub_bgp_connection: {access: grant}
azurerm_virtual_hub_connection: {access: grant}
azurerm_virtual_hub_ip: {access: grant}
azurerm_virtual_hub_route_table: {access: either}
azurerm_virtual_hub_route_table_route: {access: either}
azurerm_virtual_hub_routing_intent: {access: limits}
azurerm_virtual_hub_security_partner_provider: {access: limits}
azurerm_virtual_machine: {access: attributes}
azurerm_virtual_machine_automanage_configuration_assignment: {access: none}
azurerm_virtual_machine_data_disk_attachment: {access: grant}
azurerm_virtual_machine_extension: {access: either}
azurerm_virtual_machine_gallery_application_assignment: {access: none}
azurerm_virtual_machine_implicit_data_disk_from_source: {access: grant}
azurerm_virtual_machine_packet_capture: {access: grant}
azurerm_virtual_machine_restore_point: {access: none}
azurerm_virtual_machine_restore_point_collection: {access: none}
azurerm_virtual_machine_run_command: {access: grant}
azurerm_virtual_machine_scale_set: {access: attributes}
azurerm_virtual_machine_scale_set_extension: {access: either}
azurerm_virtual_machine_scale_set_packet_capture: {access: grant}
azurerm_virtual_machine_scale_set_standby_pool: {access: none}
azurerm_virtual_network: {access: attributes}
azurerm_virtual_network_dns_servers: {access: none}
azurerm_virtual_network_gateway: {access: exposes}
azurerm_virtual_network_gateway_connection: {access: grant}
azurerm_virtual_network_gateway_nat_rule: {access: grant}

azurerm_virtual_network_peering:
  access: grant
  access_sentences:
    - {may_be: other-account, claim: peering, text: "Peers the network with another[, {remote_virtual_network_id}]"}

azurerm_virtual_wan: {access: attributes}
