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
    - {attribute: vpc_security_group_ids, may_be: public, text: "<The database> joins|join security group {vpc_security_group_ids}"}
    - {attribute: iam_database_authentication_enabled, if: {iam_database_authentication_enabled: true}, may_be: any,
       text: Enables IAM authentication for <the database>}
  unset: [monitoring_role_arn]
  unset_with: {vpc_security_group_ids: [publicly_accessible, replicate_source_db, restore_to_point_in_time, s3_import, snapshot_identifier]}
  harms:
    - {reason: safeguard-removed, subject: Storage autoscaling, change: zero, paths: [.max_allocated_storage]}
    - {reason: service-stopped, subject: Major upgrade with downtime, change: major, paths: [.engine_version]}
    - {reason: access-lost, subject: "{} no longer lets IAM identities sign in", change: turned-off, paths: [.iam_database_authentication_enabled]}
    - {reason: service-disrupted, subject: "{} gets|get a new endpoint", change: changes, paths: [.identifier]}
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
  constraints:
    - {id: group-version, if: {replicate_source_db: unset, parameter_group_name>aws_db_parameter_group.family: {all: [{matches: '^(postgres|mysql|mariadb)\d'},
      {other_version: engine_version}]}}, text: "the parameter group does not fit `engine_version`"}
    - {id: group-engine, if: {engine: [postgres, mysql, mariadb], parameter_group_name>aws_db_parameter_group.family: {not: {starts: engine}}},
      text: "the parameter group's `family` does not fit `engine`"}
    - {id: default-group-version, if: {engine_version: {any: [{not: changed}, {written: parameter_group_name}]},
      parameter_group_name: {all: [{matches: '^default\.(postgres|mysql|mariadb)\d'},
      {other_version: engine_version}]}}, text: "`parameter_group_name` does not fit `engine_version`"}
    - {id: storage-maximum, if: {max_allocated_storage: {all: [{above: 0}, {below: allocated_storage}]}},
      text: "`max_allocated_storage` cannot be below `allocated_storage`"}
    - {id: gp3-iops, if: {engine: [postgres, mysql, mariadb], storage_type: {all: [gp3, {not: changed}]}, allocated_storage: {below: 400}, iops: {above: 3000}},
      text: "below 400 GiB, gp3 storage takes no `iops`"}
    - {id: key-without-encryption, if: {engine: {not: {matches: ^custom-}}, replicate_source_db: unset, count(restore_to_point_in_time): 0,
      storage_encrypted: unset, kms_key_id: set}, severity: medium, text: "`kms_key_id` needs `storage_encrypted`"}
    - {id: reserved-user, if: {engine: postgres, username: [admin, user, rdsadmin]}, text: "RDS for PostgreSQL reserves this `username`"}
    - {id: database-name, if: {engine: [postgres, mysql, mariadb], db_name: {matches: '[-. ]'}},
      text: "`db_name` can have only letters, digits and underscores"}
    - {id: identifier-length, if: {length(identifier): {above: 63}}, text: "`identifier` can have at most 63 characters"}
    - {id: replica-source, if: {replicate_source_db: {matches: '^[^:]*[._ ][^:]*$'}}, text: "`replicate_source_db` takes an identifier or an ARN"}
    - {id: tag-value, if: {tags_all.*: {matches: '[,;&()''"!?#%<>*]'}}, text: "the value of a tag can have only letters, digits, spaces and _.:/=+-@"}
    - {id: storage-shrinks, was: {id: set}, if: {id: set, blue_green_update.enabled: unset, allocated_storage: {below: was(allocated_storage)}},
      text: "`allocated_storage` cannot shrink"}
    - {id: downgrade, was: {id: set}, if: {id: set, engine: {not: changed}, engine_version: {older_version: was(engine_version)}},
      text: "`engine_version` cannot go back", fix: "AWS may have upgraded it: name the version that it has now."}
    - {id: major-not-allowed, was: {id: set}, if: {id: set, engine: {matches: 'postgres|mysql'}, blue_green_update.enabled: unset,
      allow_major_version_upgrade: unset, engine_version: {other_major: was(engine_version)}},
      text: "another major `engine_version` needs `allow_major_version_upgrade`"}
    - {id: monitoring-role, was: {monitoring_interval: unset}, if: {monitoring_role_arn: unset, monitoring_interval: {above: 0}},
      text: "`monitoring_interval` needs a `monitoring_role_arn`"}
  needs:
    - {id: role, service: monitoring.rds.amazonaws.com, to: monitoring_role_arn, type: aws_iam_role, actions: [sts:AssumeRole], verb: assume}
  readings: [latest_restorable_time]
  refers:
    - {to: engine_version, kinds: [engine-version], with: [engine], unless: {snapshot_identifier: set}}
    - {to: instance_class, kinds: [db-class], with: [engine]}
    - {to: db_subnet_group_name, kinds: [db-subnet-group]}
    - {to: parameter_group_name, kinds: [db-parameter-group]}
    - {to: option_group_name, kinds: [db-option-group]}
    - {to: vpc_security_group_ids, kinds: [security-group]}
    - {to: kms_key_id, kinds: [key], same_region: true}
    - {to: performance_insights_kms_key_id, kinds: [key], same_region: true}
    - {to: master_user_secret_kms_key_id, kinds: [key], same_region: true}
    - {to: monitoring_role_arn, kinds: [role]}
    - {to: replicate_source_db, kinds: [db-instance]}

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
  constraints:
    - {id: static-parameter, each: parameter, if: {.family: {matches: postgres}, name: [max_connections, max_locks_per_transaction, max_prepared_transactions,
      max_replication_slots, max_wal_senders, max_worker_processes, rds.logical_replication, shared_buffers, shared_preload_libraries,
      track_activity_query_size], apply_method: immediate}, text: "the static parameter {block} needs the `apply_method` pending-reboot"}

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
  refers:
    - {to: subnet_ids, kinds: [subnet]}

aws_rds_certificate:
  name: {scope: region, attributes: [], second_creation: overwrites}
  access: none

aws_rds_cluster:
  name: {scope: region, attributes: [cluster_identifier], ignore_case: [cluster_identifier], second_creation: fails}
  results: {cluster_resource_id: "cluster-{generated}", endpoint: "{generated}", reader_endpoint: "{generated}"}
  access: attributes
  access_sentences:
    - {attribute: vpc_security_group_ids, may_be: public, text: "<The database> joins|join security group {vpc_security_group_ids}"}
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
  constraints:
    - {id: group-version, if: {global_cluster_identifier: unset,
      db_cluster_parameter_group_name>aws_rds_cluster_parameter_group.family: {other_version: engine_version}},
      text: "the cluster parameter group's `family` does not fit `engine_version`"}
    - {id: group-engine, if: {engine: set, db_cluster_parameter_group_name>aws_rds_cluster_parameter_group.family: {not: {starts: engine}}},
      text: "the cluster parameter group's `family` does not fit `engine`"}
    - {id: default-group-version, if: {engine_version: {any: [{not: changed}, {written: db_cluster_parameter_group_name}]},
      db_cluster_parameter_group_name: {all: [{matches: '^default\.'},
      {other_version: engine_version}]}}, text: "`db_cluster_parameter_group_name` does not fit `engine_version`"}
    - {id: aurora-storage, if: {engine: [aurora-mysql, aurora-postgresql], storage_type: [gp2, gp3, io1, io2]},
      text: "Aurora takes the `storage_type` aurora or aurora-iopt1"}
    - {id: identifier-length, if: {length(cluster_identifier): {above: 63}}, text: "`cluster_identifier` can have at most 63 characters"}
    - {id: tag-value, if: {tags_all.*: {matches: '[,;&()''"!?#%<>*]'}}, text: "the value of a tag can have only letters, digits, spaces and _.:/=+-@"}
    - {id: downgrade, was: {id: set}, if: {id: set, engine: {not: changed}, engine_version: {older_version: was(engine_version)}},
      text: "`engine_version` cannot go back", fix: "AWS may have upgraded it: name the version that it has now."}
    - {id: major-not-allowed, was: {id: set}, if: {id: set, engine: {matches: 'postgres|mysql'}, global_cluster_identifier: unset,
      allow_major_version_upgrade: unset, engine_version: {other_major: was(engine_version)}},
      text: "another major `engine_version` needs `allow_major_version_upgrade`"}
  refers:
    - {to: engine_version, kinds: [engine-version], with: [engine], unless: {snapshot_identifier: set}}
    - {to: db_subnet_group_name, kinds: [db-subnet-group]}
    - {to: db_cluster_parameter_group_name, kinds: [db-cluster-parameter-group]}
    - {to: vpc_security_group_ids, kinds: [security-group]}
    - {to: kms_key_id, kinds: [key], same_region: true}
    - {to: master_user_secret_kms_key_id, kinds: [key], same_region: true}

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
  constraints:
    - {id: identifier-length, if: {length(identifier): {above: 63}}, text: "`identifier` can have at most 63 characters"}
    - {id: cluster-engine, if: {engine: {not: {among: cluster_identifier>aws_rds_cluster.engine}}}, text: "`engine` must be that of the cluster"}
    - {id: group-version, if: {db_parameter_group_name>aws_db_parameter_group.family: {other_version: cluster_identifier>aws_rds_cluster.engine_version}},
      text: "the parameter group's `family` does not fit the cluster's `engine_version`"}
    - {id: monitoring-role, was: {monitoring_interval: unset}, if: {monitoring_role_arn: unset, monitoring_interval: {above: 0}},
      text: "`monitoring_interval` needs a `monitoring_role_arn`"}
  refers:
    - {to: cluster_identifier, kinds: [db-cluster]}
    - {to: instance_class, kinds: [db-class], with: [engine]}
    - {to: db_subnet_group_name, kinds: [db-subnet-group]}
    - {to: db_parameter_group_name, kinds: [db-parameter-group]}
    - {to: monitoring_role_arn, kinds: [role]}
    - {to: performance_insights_kms_key_id, kinds: [key], same_region: true}

aws_rds_cluster_parameter_group:
  name: {scope: region, attributes: [name], ignore_case: [name], second_creation: fails}
  access: none
  constraints:
    - {id: static-parameter, each: parameter, if: {.family: {matches: postgres}, name: [max_connections, max_locks_per_transaction, max_prepared_transactions,
      max_replication_slots, max_wal_senders, max_worker_processes, rds.logical_replication, shared_buffers, shared_preload_libraries,
      track_activity_query_size], apply_method: immediate}, text: "the static parameter {block} needs the `apply_method` pending-reboot"}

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
