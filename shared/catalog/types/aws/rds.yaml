aws_db_cluster_snapshot:
  name: {scope: region, attributes: [db_cluster_snapshot_identifier], ignore_case: [db_cluster_snapshot_identifier], second_creation: fails}
  access: attributes
  access_rules: {attributes: {shared_accounts: members}}
  deletion:
    remains:
      - {data: lost, text: a snapshot cannot be recovered}

aws_db_event_subscription:
  name: {scope: region, attributes: [name], ignore_case: [name], second_creation: fails}
  access: none

aws_db_instance:
  noun: database
  name: {scope: region, attributes: [identifier], ignore_case: [identifier], second_creation: fails}
  results: {resource_id: "db-{generated}", id: "{resource_id}", address: "{generated}", endpoint: "{generated}"}
  access: attributes
  access_sentences:
    - {attribute: vpc_security_group_ids, may_be: public, text: "<The database> joins security group {vpc_security_group_ids}"}
    - {attribute: iam_database_authentication_enabled, if: {iam_database_authentication_enabled: true}, may_be: any,
       text: Enables IAM authentication for <the database>}
  unset: [monitoring_role_arn]
  unset_with: {vpc_security_group_ids: [publicly_accessible, replicate_source_db, restore_to_point_in_time, s3_import, snapshot_identifier]}
  harms:
    - {reason: safeguard-removed, subject: Storage autoscaling, change: zero, paths: [.max_allocated_storage]}
    - {reason: service-stopped, subject: Major upgrade with downtime, change: major, paths: [.engine_version]}
    - {reason: access-lost, subject: "{} no longer lets IAM identities sign in", change: turned-off, paths: [.iam_database_authentication_enabled]}
    - {reason: service-disrupted, subject: "{} gets a new endpoint", change: changes, paths: [.identifier]}
    - {reason: service-disrupted, subject: Major upgrade, change: upgrade, paths: [.engine_version]}
    - {reason: service-disrupted, subject: Restart, change: restarts,
       paths: [.instance_class, .engine_version, .port, .ca_cert_identifier, .db_subnet_group_name]}
  deletion:
    fails:
      - {because: protected, if: {deletion_protection: true}}
      - {because: snapshot-name, if: {final_snapshot_identifier: unset, skip_final_snapshot: unset, replicate_source_db: unset}}
      # The provider demands a name for a replica too, but AWS takes no final snapshot of one.
      - {because: snapshot-name, if: {skip_final_snapshot: unset, replicate_source_db: set}}
    remains:
      - {if: {replicate_source_db: set}, data: recoverable, text: "whatever remains of its source: it is a replica"}
      - {if: {skip_final_snapshot: unset, final_snapshot_identifier: set}, data: named-snapshot, text: "final snapshot {final_snapshot_identifier}"}
      - {if: {skip_final_snapshot: true, backup_retention_period: 0}, data: lost, text: "no final snapshot, and no automatic backups"}
      - {if: {skip_final_snapshot: true, delete_automated_backups: true}, data: lost, text: its automatic backups go with it}
      - {if: {skip_final_snapshot: true, delete_automated_backups: false, backup_retention_period: set}, data: recoverable,
         text: "automatic backups, for up to {backup_retention_period} days"}

aws_db_instance_automated_backups_replication:
  access: none
  harms:
    - {reason: safeguard-removed, subject: Backups, change: deleted}
  deletion:
    remains:
      - {data: unknown}

aws_db_instance_role_association:
  name: {scope: region, attributes: [db_instance_identifier, feature_name], ignore_case: [db_instance_identifier], second_creation: either}
  access: grant

aws_db_option_group:
  name: {scope: region, attributes: [name], ignore_case: [name], second_creation: fails}
  access: attributes
  deletion: {skipped_by: skip_destroy}

aws_db_parameter_group:
  name: {scope: region, attributes: [name], ignore_case: [name], second_creation: fails}
  access: none
  deletion: {skipped_by: skip_destroy}

aws_db_proxy:
  name: {scope: region, attributes: [name], ignore_case: [name], second_creation: fails}
  access: attributes
  unset: [default_auth_scheme]

aws_db_proxy_default_target_group:
  name: {scope: region, attributes: [db_proxy_name], second_creation: overwrites}
  access: none

aws_db_proxy_endpoint:
  name: {scope: region, attributes: [db_proxy_endpoint_name], ignore_case: [db_proxy_endpoint_name], second_creation: fails}
  access: attributes

aws_db_proxy_target: {access: none}

aws_db_snapshot:
  name: {scope: region, attributes: [db_snapshot_identifier], ignore_case: [db_snapshot_identifier], second_creation: fails}
  access: attributes
  access_rules: {attributes: {shared_accounts: members}}
  deletion:
    remains:
      - {data: lost, text: a snapshot cannot be recovered}

aws_db_snapshot_copy:
  access: attributes
  deletion:
    remains:
      - {data: lost, text: a snapshot cannot be recovered}

aws_db_subnet_group:
  name: {scope: region, attributes: [name], ignore_case: [name], second_creation: fails}
  access: none

aws_rds_certificate:
  name: {scope: region, attributes: [], second_creation: overwrites}
  access: none

aws_rds_cluster:
  name: {scope: region, attributes: [cluster_identifier], ignore_case: [cluster_identifier], second_creation: fails}
  results: {cluster_resource_id: "cluster-{generated}", endpoint: "{generated}", reader_endpoint: "{generated}"}
  access: attributes
  access_sentences:
    - {attribute: vpc_security_group_ids, may_be: public, text: "<The database> joins security group {vpc_security_group_ids}"}
    - {attribute: iam_database_authentication_enabled, if: {iam_database_authentication_enabled: true}, may_be: any,
       text: Enables IAM authentication for <the database>}
  unset: [iam_roles, monitoring_role_arn]
  unset_with: {vpc_security_group_ids: [db_cluster_instance_class, global_cluster_identifier, replication_source_identifier, restore_to_point_in_time,
    s3_import, snapshot_identifier]}
  harms:
    - {reason: service-stopped, subject: Major upgrade with downtime, change: major, paths: [.engine_version]}
    - {reason: access-lost, subject: "{} no longer lets IAM identities sign in", change: turned-off, paths: [.iam_database_authentication_enabled]}
    - {reason: service-disrupted, subject: Restart, change: restarts, paths: [.db_cluster_instance_class, .engine_version, .port, .db_subnet_group_name]}
  deletion:
    fails:
      - {because: protected, if: {deletion_protection: true}}
      - {because: snapshot-name, if: {final_snapshot_identifier: unset, skip_final_snapshot: unset}}
    remains:
      - {if: {replication_source_identifier: set, skip_final_snapshot: unset}, data: unknown}
      - {if: {skip_final_snapshot: unset, final_snapshot_identifier: set}, data: named-snapshot, text: "final snapshot {final_snapshot_identifier}"}
      - {if: {skip_final_snapshot: true, backup_retention_period: 0}, data: lost, text: "no final snapshot, and no automatic backups"}
      - {if: {skip_final_snapshot: true, delete_automated_backups: true}, data: lost, text: its automatic backups go with it}
      - {if: {skip_final_snapshot: true, delete_automated_backups: false, backup_retention_period: set}, data: recoverable,
         text: "automatic backups, for up to {backup_retention_period} days"}

aws_rds_cluster_activity_stream: {access: exposes}

aws_rds_cluster_endpoint:
  name: {scope: region, attributes: [cluster_endpoint_identifier], ignore_case: [cluster_endpoint_identifier], second_creation: fails}
  access: none

aws_rds_cluster_instance:
  name: {scope: region, attributes: [identifier], ignore_case: [identifier], second_creation: fails}
  access: attributes
  unset: [monitoring_role_arn]
  deletion:
    remains:
      - {data: recoverable, text: "whatever remains of its cluster, which holds the data"}

aws_rds_cluster_parameter_group:
  name: {scope: region, attributes: [name], ignore_case: [name], second_creation: fails}
  access: none

aws_rds_cluster_role_association: {access: grant}

aws_rds_cluster_snapshot_copy:
  access: attributes
  deletion:
    remains:
      - {data: lost, text: a snapshot cannot be recovered}

aws_rds_custom_db_engine_version: {access: none}
aws_rds_export_task: {access: exposes}

aws_rds_global_cluster:
  name: {scope: account, attributes: [global_cluster_identifier], ignore_case: [global_cluster_identifier], second_creation: fails}
  access: none
  deletion:
    fails:
      - {because: protected, if: {deletion_protection: true}}

aws_rds_instance_state:
  access: none
  setting_of: {attribute: identifier}

aws_rds_integration: {access: grant}
aws_rds_reserved_instance: {access: none}
aws_rds_shard_group: {access: attributes}
