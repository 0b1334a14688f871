# Rules for many types of this provider. A type's own rules come first.
# All files in this directory are model-labelled from the schema of hashicorp/google 7.33.0. The access classes are from version 6.50.0.

complete: true

access_sentences:
  - {types: [google_compute_*firewall_policy_rule], if: {action: allow}, may_be: any,
     claim: policy-rule, text: "Allows[ {direction}] traffic[ from {match.src_ip_ranges}][ on ports {match.layer4_configs.ports}]"}
  - {types: [google_logging_*_sink], may_be: other-account, claim: sink, text: "Sends logs to a destination[, {destination}]"}
  - {types: [google_compute_*instance_template], attribute: network_interface, if: {network_interface.access_config: set}, may_be: any,
     claim: instance-address, text: <The instance> gets|get a public IP address}
  - {types: [google_compute_*instance_template], attribute: service_account, may_be: any,
     claim: instance-account, text: "<The instance> runs|run as {service_account.email}[~, with scopes {service_account.scopes}]"}

# The `ignored` rules are for names that have another meaning.
harms:
  - {change: ignored, paths: [restore_*, clone, point_in_time_restore_context, user_labels, exclusions.disabled]}

  - {reason: safeguard-removed, subject: Deletion protection, change: turned-off, paths: [enable_drop_protection]}
  - {reason: safeguard-removed, subject: Deletion protection,
     change: {down: [[PROTECTED, DELETE_PROTECTION_ENABLED], [UNPROTECTED, DELETE_PROTECTION_DISABLED]]}, paths: [deletion_protection, delete_protection_state]}
  - {reason: safeguard-removed, subject: Deletion behavior, change: {down: [[PREVENT], [ABANDON], [DELETE, DEFAULT], [FORCE]]}, paths: [.deletion_policy]}
  - {reason: safeguard-removed, subject: Data retention on deletion, change: turned-on, paths: [delete_contents_on_destroy]}
  - {reason: safeguard-removed, subject: Data retention on deletion, change: turned-off, paths: [retain_backups_on_delete, final_backup_config.enabled]}
  - {types: [google_compute_*], reason: safeguard-removed, subject: Data deletion,
     change: {down: [["false", NEVER], ["true", ON_PERMANENT_INSTANCE_DELETION]]}, paths: [auto_delete, delete_rule]}
  - {reason: safeguard-removed, subject: The recovery window, change: lower,
     paths: [soft_delete_policy.retention_duration_seconds, destroy_scheduled_duration, version_destroy_ttl, max_time_travel_hours]}
  - {reason: safeguard-removed, subject: Point-in-time recovery, change: turned-off,
     paths: [point_in_time_recovery_enabled, binary_log_enabled, continuous_backup_config.enabled]}
  - {reason: safeguard-removed, subject: Backups, wording: off-at-zero, change: lower,
     paths: [retained_backups, backup_retain_days, "*_backup_limit", quantity_based_retention.count, recovery_window_days]}
  - {reason: safeguard-removed, subject: Backups, change: emptied, paths: [automated_backup_policy, automated_backup_config]}
  - {types: [google_*_backup_schedule, google_*_backup_plan, google_compute_*disk_resource_policy_attachment], reason: safeguard-removed, subject: Backups,
     change: deleted}
  - {types: [google_redis_*], reason: safeguard-removed, subject: Persistence, change: {down: [[RDB, AOF], [DISABLED]]},
     paths: [persistence_mode, persistence_config.mode]}
  - {reason: safeguard-removed, subject: Immutability, change: turned-off, paths: [immutable_tags, default_event_based_hold, enable_object_retention]}
  - {types: [google_bigquery_*], reason: safeguard-removed, subject: Retention, change: sooner,
     paths: [default_*_expiration_ms, expiration_ms, .expiration_time]}
  - {reason: safeguard-removed, subject: Encryption,
     change: {down: [[TRUSTED_CLIENT_CERTIFICATE_REQUIRED], [ENCRYPTED_ONLY], [ALLOW_UNENCRYPTED_AND_ENCRYPTED]]}, paths: [ssl_mode]}
  - {reason: safeguard-removed, subject: Encryption, change: {down: [[SERVER_AUTHENTICATION, ENCRYPTED], [DISABLED, DECRYPTED]]},
     paths: [transit_encryption_mode, database_encryption.state]}
  - {reason: safeguard-removed, subject: Encryption, change: emptied,
     paths: ["*kms_key_name", kms_key, kms_key_self_link, encryption_key_name, customer_managed_key]}
  - {reason: safeguard-removed, subject: TLS enforcement, change: turned-off, paths: [require_ssl, https_redirect]}
  - {types: [google_redis_*], reason: safeguard-removed, subject: Redundancy, change: zero, paths: [.replica_count]}
  - {types: [google_container_*], reason: safeguard-removed, subject: Redundancy, change: fewer, paths: [.node_locations, .cluster]}
  - {types: [google_compute_*backend_*], reason: safeguard-removed, subject: Web firewall, change: emptied, paths: [.security_policy, .edge_security_policy]}
  - {reason: safeguard-removed, subject: Node protection, change: turned-off,
     paths: [enable_shielded_nodes, enable_secure_boot, enable_vtpm, enable_integrity_monitoring]}
  - {types: [google_compute_*], reason: safeguard-removed, subject: IAM authentication, change: turned-off, keys: [metadata.enable-oslogin]}
  - {reason: safeguard-removed, subject: Automatic repair, change: turned-off, paths: [auto_repair, automatic_restart]}
  - {reason: safeguard-removed, subject: Automatic repair, change: emptied, paths: [.auto_healing_policies]}

  - {types: [google_logging_*_sink, google_*_iam_audit_config], reason: monitoring-reduced, subject: Exclusions, change: more,
     paths: [.exclusions, exempted_members]}
  - {types: [google_logging_*_exclusion], reason: monitoring-reduced, subject: Log entries that match its filter, change: created}
  - {types: [google_*_iam_audit_config], reason: monitoring-reduced, subject: Audit logging, severity: high, change: fewer, paths: [.audit_log_config]}
  - {types: [google_*_iam_audit_config], reason: monitoring-reduced, subject: Audit logging, severity: high, change: deleted}
  - {types: [google_logging_*_sink], reason: monitoring-reduced, subject: Logging, change: turned-on, paths: [.disabled]}
  - {reason: monitoring-reduced, subject: Logging, change: turned-off, paths: [enable_*logging, log_config.enable, "*logging_config.enable*"],
     keys: [cloudsql.enable_pgaudit, log_connections, log_disconnections]}
  - {types: [google_container_cluster], reason: monitoring-reduced, subject: Logging, change: fewer, paths: [logging_config.enable_components]}
  - {reason: monitoring-reduced, subject: Logging, change: emptied, paths: [.logging, .log_config]}
  - {types: [google_logging_*_sink], reason: monitoring-reduced, subject: Logging, change: deleted}
  - {reason: monitoring-reduced, subject: Metrics, change: turned-off, paths: [query_insights_enabled, managed_prometheus.enabled]}
  - {reason: monitoring-reduced, subject: Health checks, change: emptied, paths: [.health_checks, liveness_probe]}

  - {types: [google_secret_manager_*secret_version], reason: service-stopped, subject: Key, disables: true, change: turned-off, paths: [.enabled]}
  - {reason: service-stopped, subject: Instance, change: {down: [[RUNNING, ACTIVE, "-"], [SUSPENDED, TERMINATED, STOPPED, PAUSED]]},
     paths: [.desired_status, .desired_state]}
  - {reason: service-stopped, subject: Service, disables: true, change: turned-on, paths: [.disabled, .paused, .suspended]}
  - {reason: service-stopped, subject: Service, disables: true, change: turned-off, paths: [.enabled]}
  - {reason: service-stopped, subject: Capacity, change: {steep: 3},
     paths: [.target_size, "*max_node_count", max_instance_count, max_instances, manual_instance_count]}
  - {reason: service-stopped, subject: Capacity, change: {falls: 3}, paths: [num_nodes, processing_units]}
  - {types: [google_compute_*autoscaler], reason: service-stopped, subject: Scaling, change: {down: [["ON"], [ONLY_SCALE_OUT, ONLY_UP], ["OFF"]]},
     paths: [autoscaling_policy.mode]}
  - {types: [google_compute_*backend_service], reason: service-stopped, subject: Load balancing, change: fewer, paths: [.backend]}
  - {types: [google_compute_*instance_group_manager], reason: service-stopped, subject: Load balancing, change: fewer, paths: [.target_pools]}
  - {types: [google_compute_*backend_service], reason: service-stopped, subject: Load balancing, change: zero, paths: [capacity_scaler]}

  - {types: [google_*_iam_policy], reason: access-lost, subject: "{} removes all bindings that it does not list", change: created}
  - {types: [google_*_iam_binding], reason: access-lost, subject: "{} takes its role from all members that it does not list", change: created}
  - {types: [google_*_iam_policy], reason: access-lost, subject: "{} takes a role from a member", severity: medium, change: {loses: [members]},
     keys: [.policy_data.bindings]}
  - {types: [google_*_iam_binding], reason: access-lost, subject: "{} takes its role from a member", severity: medium, change: {loses: []},
     paths: [.members]}
