# Rules for many types of this provider. A type's own rules come first.
# All files in this directory are model-labelled from the schema of hashicorp/azurerm 4.74.0. The access classes are from version 4.80.0.

complete: true

access_sentences:
  - {attribute: network_acls, if: {network_acls.default_action: Allow}, grade: public, may_be: any, claim: all-networks,
     text: <The resource> admits|admit traffic from all networks}
  - {attribute: network_rule_set, if: {network_rule_set.default_action: Allow}, grade: public, may_be: any, claim: all-networks,
     text: <The resource> admits|admit traffic from all networks}

harms:
  - {reason: safeguard-removed, subject: The recovery window, change: turned-off, paths: [soft_delete_enabled]}
  - {reason: safeguard-removed, subject: The recovery window, change: lower, unit: days,
     paths: [soft_delete_retention_days, "*delete_retention_policy.days"]}
  - {reason: safeguard-removed, subject: The recovery window, change: turned-on, paths: [permanent_delete_enabled]}
  - {reason: safeguard-removed, subject: Backups, change: turned-off, paths: [geo_backup_policy_enabled]}
  - {reason: safeguard-removed, subject: Backups, wording: off-at-zero, change: lower,
     paths: [retention_daily.count, retention_weekly.count, retention_monthly.count, retention_yearly.count, "*_backups_to_keep", restore_policy.days]}
  - {reason: safeguard-removed, subject: Backups, wording: off-at-zero, change: lower, paths: ["*_term_retention_policy.*retention*"]}
  - {types: [azurerm_backup_protected_*, azurerm_backup_policy_*, azurerm_data_protection_backup_instance_*, azurerm_data_protection_backup_policy_*],
     reason: safeguard-removed, subject: Backups, change: deleted}
  - {reason: safeguard-removed, subject: Immutability, change: {down: [[Locked], [Unlocked], [Disabled]]}, paths: [immutability, immutability_policy.state]}
  - {reason: safeguard-removed, subject: Immutability, change: lower, unit: days, paths: ["*period_since_creation_in_days", immutability_period_in_days]}
  - {reason: safeguard-removed, subject: Immutability, change: turned-off, paths: [immutable_backups_enabled]}
  - {types: [azurerm_*_auditing_policy, azurerm_*_security_alert_policy], reason: safeguard-removed, subject: Retention, change: sooner,
     paths: [.retention_in_days, .retention_days]}
  - {reason: safeguard-removed, subject: Retention, severity_for_logs: medium, change: sooner,
     paths: [threat_detection_policy.retention_days, change_feed_retention_in_days, default_ttl, default_ttl_seconds]}
  - {types: [azurerm_servicebus_*], reason: safeguard-removed, subject: Retention, change: lower, paths: [.default_message_ttl, .auto_delete_on_idle]}
  - {reason: safeguard-removed, subject: Retention, severity_for_logs: medium, change: turned-off, paths: [change_feed_enabled]}
  - {reason: safeguard-removed, subject: Encryption, change: turned-off,
     paths: ["*encryption_enabled", encryption_at_host_enabled, encryption_in_transit_enabled]}
  - {reason: safeguard-removed, subject: Encryption, change: tls, paths: [min_protocol_version, minimal_tls_version, ssl_minimal_tls_version_enforced]}
  - {reason: safeguard-removed, subject: Encryption, change: emptied, paths: [.customer_managed_key, "*key_vault_key_id", disk_encryption_set_id]}
  - {types: [azurerm_*_customer_managed_key], reason: safeguard-removed, subject: Encryption, change: deleted}
  - {reason: safeguard-removed, subject: TLS enforcement, change: turned-off,
     paths: [https_only, https_only_enabled, https_traffic_only_enabled, ssl_enforcement_enabled, require_https, https_redirect_enabled]}
  - {reason: safeguard-removed, subject: TLS enforcement, change: turned-on, paths: [non_ssl_port_enabled]}
  - {reason: safeguard-removed, subject: TLS enforcement, change: {down: [[Disabled], [FtpsOnly], [AllAllowed]]}, paths: [ftps_state]}
  - {reason: safeguard-removed, subject: Redundancy, change: {down: [[GeoZone], [Geo, GeoRedundant], [Zone, ZoneRedundant], [Local, LocallyRedundant]]},
     paths: [storage_account_type, storage_mode_type, storage_redundancy, .redundancy]}
  - {types: [azurerm_*_flexible_server], reason: safeguard-removed, subject: Redundancy, change: {down: [[ZoneRedundant], [SameZone]]},
     paths: [high_availability.mode]}
  - {reason: safeguard-removed, subject: Redundancy, change: turned-off,
     paths: [zone_redundant, zone_redundancy_enabled, zone_balancing_enabled, automatic_failover_enabled, cross_region_restore_enabled]}
  - {types: [azurerm_*_flexible_server], reason: safeguard-removed, subject: Redundancy, change: emptied, paths: [.high_availability]}
  - {reason: safeguard-removed, subject: Redundancy, change: fewer, paths: [.geo_location, .georeplications, .zones]}
  - {reason: safeguard-removed, subject: Storage autoscaling, change: turned-off, paths: [auto_grow_enabled]}
  - {reason: safeguard-removed, subject: Dead-letter queue, change: turned-off, paths: [dead_lettering_on_message_expiration]}
  - {types: [azurerm_*firewall_policy], reason: safeguard-removed, subject: Web firewall, change: {down: [[Prevention], [Detection]]},
     paths: [.mode, policy_settings.mode]}
  - {reason: safeguard-removed, subject: Web firewall, change: turned-off, paths: [waf_configuration.enabled, policy_settings.enabled]}
  - {types: [azurerm_firewall*], reason: safeguard-removed, subject: Threat protection, change: {down: [[Deny], [Alert], ["Off"]]},
     paths: [threat_intel*_mode, intrusion_detection.mode]}
  - {types: [azurerm_*_security_alert_policy], reason: safeguard-removed, subject: Threat protection, change: turned-off, paths: [.state, .enabled]}
  - {reason: safeguard-removed, subject: Threat protection, change: turned-off,
     paths: [threat_detection_policy.state, ddos_protection_plan.enable, azure_policy_enabled]}

  - {types: [azurerm_monitor_*alert*], reason: monitoring-reduced, subject: Alerting, change: turned-off, paths: [.enabled]}
  - {types: [azurerm_monitor_*alert*], reason: monitoring-reduced, subject: Alerting, change: fewer, paths: [.action, action.action_group*]}
  - {types: [azurerm_monitor_*_alert, azurerm_monitor_scheduled_query_rules_alert*, azurerm_consumption_budget_*], reason: monitoring-reduced, subject: Alerting,
     change: deleted}
  - {types: [azurerm_*_auditing_policy], reason: monitoring-reduced, subject: Audit logging, severity: high, change: turned-off,
     paths: [.enabled, .log_monitoring_enabled]}
  - {types: [azurerm_*_auditing_policy], reason: monitoring-reduced, subject: Audit logging, severity: high, change: deleted}
  - {types: [azurerm_monitor_*diagnostic_setting], reason: monitoring-reduced, subject: Logging, change: fewer, paths: [.enabled_log]}
  - {reason: monitoring-reduced, subject: Logging, change: turned-off,
     paths: ["*_logs_enabled", "*_log_enabled", logging_enabled, logging.read, logging.write, logging.delete]}
  - {reason: monitoring-reduced, subject: Logging, change: emptied, paths: [.oms_agent, .logs, .log_analytics_workspace_id]}
  - {types: [azurerm_monitor_*diagnostic_setting], reason: monitoring-reduced, subject: Logging, change: deleted}
  - {reason: monitoring-reduced, subject: Health checks, change: emptied, paths: [health_check_path, liveness_probe, readiness_probe]}

  - {reason: service-stopped, subject: Service, disables: true, change: turned-off, paths: [.enabled, .status]}
  - {reason: service-stopped, subject: Capacity, change: {steep: 3}, paths: [.instances, sku.capacity, capacity.maximum, capacity.default, worker_count]}
  - {reason: service-stopped, subject: Capacity, change: {falls: 3}, paths: [max_count, throughput, max_throughput, .capacity]}
  - {reason: service-stopped, subject: Load balancing, change: fewer,
     paths: ["*_backend_address_pool_ids", backend_address_pool.fqdns, backend_address_pool.ip_addresses]}
  - {types: [azurerm_*_backend_address_pool_association], reason: service-stopped, subject: Load balancing, change: deleted}
  - {types: [azurerm_*_flexible_server], reason: service-stopped, subject: Major upgrade with downtime, change: major, paths: [.version]}

  - {reason: access-lost, subject: "{} can|can only be reached through private endpoints", severity: medium, change: set-off,
     paths: [.public_network_access_enabled]}
  - {reason: access-lost, subject: "{} no longer accepts its keys", severity: medium, change: set-off,
     paths: [.shared_access_key_enabled, .local_auth_enabled, .local_authentication_enabled]}
