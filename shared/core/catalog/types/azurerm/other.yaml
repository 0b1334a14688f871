azurerm_aadb2c_directory: {access: none}

azurerm_advanced_threat_protection:
  access: none
  harms:
    - {reason: safeguard-removed, subject: Threat protection, change: turned-off, paths: [.enabled]}
    - {reason: safeguard-removed, subject: Threat protection, change: deleted}

azurerm_advisor_suppression: {access: none}
azurerm_analysis_services_server: {access: attributes}
azurerm_attestation_provider: {access: attributes}
azurerm_automanage_configuration: {access: attributes}
azurerm_availability_set: {access: none}
azurerm_bastion_host: {access: exposes}
azurerm_billing_account_cost_management_export: {access: none}
azurerm_blueprint_assignment: {access: either}
azurerm_capacity_reservation: {access: none}
azurerm_capacity_reservation_group: {access: none}
azurerm_communication_service: {access: none}
azurerm_communication_service_email_domain_association: {access: none}
azurerm_confidential_ledger: {access: attributes}
azurerm_cost_anomaly_alert: {access: none}
azurerm_cost_management_scheduled_action: {access: none}
azurerm_custom_ip_prefix: {access: none}
azurerm_custom_provider: {access: either}
azurerm_dashboard_grafana: {access: attributes}
azurerm_dashboard_grafana_managed_private_endpoint: {access: grant}
azurerm_database_migration_project: {access: none}
azurerm_database_migration_service: {access: none}
azurerm_databox_edge_device: {access: none}
azurerm_disk_access: {access: exposes}
azurerm_disk_encryption_set: {access: attributes}
azurerm_dynatrace_monitor: {access: none}
azurerm_dynatrace_tag_rules: {access: none}
azurerm_extended_custom_location: {access: attributes}
azurerm_extended_location_custom_location: {access: attributes}
azurerm_fabric_capacity: {access: none}
azurerm_federated_identity_credential: {access: grant}
azurerm_fluid_relay_server: {access: attributes}
azurerm_gallery_application: {access: none}
azurerm_gallery_application_version: {access: none}
azurerm_graph_services_account: {access: none}
azurerm_healthbot: {access: none}
azurerm_image: {access: none}
azurerm_iot_security_device_group: {access: attributes}
azurerm_iot_security_solution: {access: attributes}
azurerm_ip_group: {access: either}
azurerm_ip_group_cidr: {access: grant}
azurerm_lighthouse_assignment: {access: grant}
azurerm_lighthouse_definition: {access: grant}
azurerm_load_test: {access: attributes}
azurerm_local_network_gateway: {access: either}
azurerm_maps_account: {access: attributes}
azurerm_maps_creator: {access: none}
azurerm_marketplace_agreement: {access: none}
azurerm_marketplace_role_assignment: {access: grant}
azurerm_new_relic_monitor: {access: none}
azurerm_new_relic_tag_rule: {access: none}
azurerm_orchestrated_virtual_machine_scale_set: {access: attributes}
azurerm_pim_active_role_assignment: {access: grant}
azurerm_pim_eligible_role_assignment: {access: grant}
azurerm_point_to_site_vpn_gateway: {access: either}
azurerm_portal_dashboard: {access: none}
azurerm_portal_tenant_configuration: {access: none}
azurerm_powerbi_embedded: {access: attributes}
azurerm_proximity_placement_group: {access: none}
azurerm_public_ip: {access: grant}
azurerm_public_ip_prefix: {access: grant}
azurerm_purview_account: {access: attributes}
azurerm_qumulo_file_system: {access: none}

azurerm_recovery_services_vault:
  access: attributes
  deletion:
    remains:
      - {data: unknown}

azurerm_recovery_services_vault_resource_guard_association: {access: limits}
azurerm_redhat_openshift_cluster: {access: attributes}
azurerm_restore_point_collection: {access: none}
azurerm_search_service: {access: attributes}
azurerm_search_shared_private_link_service: {access: grant}

azurerm_snapshot:
  access: attributes
  deletion:
    remains:
      - {data: unknown}

azurerm_source_control_token: {access: grant}
azurerm_ssh_public_key: {access: attributes}
azurerm_tenant_template_deployment: {access: either}
azurerm_trusted_signing_account: {access: none}
azurerm_user_assigned_identity: {access: none}
azurerm_video_indexer_account: {access: attributes}
