# Rules for the usual names of attributes, in every provider. The provider's own rules come first. Model-labelled.

former_attributes: [allow_blob_public_access]

# The pinned providers have the last two only in nested blocks.
foreign_attributes: [backups, deletion_protection*.enabled, assign_public_ip, endpoint_public_access]

disposable: ["*_dashboard", "*_log_metric_filter", "*_metric_alarm", "*_query_definition"]

block_keys: [name, id, key, Sid, sid, rule_number, rule_no, rule_name, device_name, origin_id, path_pattern, region_name]

summaries:
  - {types: [terraform_data, null_resource, time_*, local_*], importance: minor, is_helper: true}
  - {types: [random_*], noun: random value, importance: minor}
  - {types: [tls_*], importance: minor}
  - {types: [helm_release], noun: Helm release, importance: high, described_by: [chart, version]}

# `attributes` have the same meaning in every type, except in types that have no other purpose than access.
access_rules:
  targets: [region]
  attributes: {acl: {closed: ["", private]}, allow_blob_public_access: opens, allow_nested_items_to_be_public: opens, assign_public_ip: opens,
    associate_public_ip_address: opens, block_public_acls: closes, block_public_policy: closes, container_access_type: {closed: ["", private]},
    endpoint_public_access: opens, iam_instance_profile: grant, ignore_public_acls: closes, map_public_ip_on_launch: opens, permissions_boundary: limit,
    public_network_access_enabled: opens, publicly_accessible: opens, restrict_public_buckets: closes, security_groups: groups, shared_accounts: members,
    vpc_security_group_ids: groups}
  harmless: [arn, comment, create_date, creation_timestamp, description, effective_labels, etag, fingerprint, id, labels, owner_id, policy_id, self_link, tags,
    tags_all, terraform_labels, timeouts, unique_id]

# The `ignored` rules are for names that have another meaning.
harms:
  - {change: ignored,
     paths: [tags, "*_tags", labels, "*_labels", annotations, variables, env, environment, environment_variables, app_settings, timeouts, "*description"]}
  - {types: [random_*, time_*, terraform_data, null_resource], change: ignored, paths: [.*]}

  - {reason: safeguard-removed, subject: Deletion protection, change: turned-off,
     paths: ["*deletion_protection*", delete_protection, "*termination_protection*", deletion_protection*.enabled]}
  - {reason: safeguard-removed, subject: Purge protection, change: turned-off, paths: [purge_protection*]}
  - {reason: safeguard-removed, subject: Data retention on deletion, change: turned-on, paths: [force_destroy, force_delete]}
  - {reason: safeguard-removed, subject: Final snapshot, change: turned-on, paths: [skip_final_snapshot]}
  - {reason: safeguard-removed, subject: Backups, change: turned-off,
     paths: [backup, backups, "*backup*_enabled", enable*_backup, backup*.enabled, "*_backup_*.enabled", point_in_time_recovery*]}
  - {reason: safeguard-removed, subject: Backups, wording: off-at-zero, change: lower, unit: days, paths: ["*backup_retention_*"]}
  - {reason: safeguard-removed, subject: Backups, change: emptied, paths: [backup, backup_policy, backup_policy_id, backup_schedule]}
  - {reason: safeguard-removed, subject: Versioning, change: turned-off, paths: [versioning, versioning_enabled, versioning.enabled]}

  - {change: ignored, paths: [performance_insights_retention_period]}

  - {reason: safeguard-removed, subject: Retention, severity_for_logs: medium, change: lower, paths: ["*retention*", "*retention*.days"]}
  - {reason: safeguard-removed, subject: Encryption, change: tls, paths: ["*min*_tls_version*", tls_min_version, ssl_policy]}

  - {reason: service-stopped, subject: Capacity, change: {steep: 3}, paths: [replicas, replica_count, max_replicas, node_count, instance_count]}
