aws_docdb_cluster:
  name: {scope: region, attributes: [cluster_identifier], ignore_case: [cluster_identifier], second_creation: fails}
  access: attributes
  access_sentences:
    - {attribute: vpc_security_group_ids, may_be: public, text: "<The database> joins|join security group {vpc_security_group_ids}"}
  unset_with: {vpc_security_group_ids: [global_cluster_identifier, restore_to_point_in_time, snapshot_identifier]}
  harms:
    - {reason: service-stopped, subject: Major upgrade with downtime, change: major, paths: [.engine_version]}
    - {reason: service-disrupted, subject: Major upgrade, change: upgrade, paths: [.engine_version]}
    - {reason: service-disrupted, subject: Restart, change: restarts, paths: [.engine_version, .port, .db_subnet_group_name]}
  deletion:
    fails:
      - {because: protected, if: {deletion_protection: true}}
      - {because: snapshot-name, if: {final_snapshot_identifier: unset, skip_final_snapshot: unset}}
    remains:
      - {if: {skip_final_snapshot: unset, final_snapshot_identifier: set}, data: named-snapshot, text: "final snapshot {final_snapshot_identifier}"}
      - {if: {skip_final_snapshot: true}, data: lost, text: its automatic backups go with it}

aws_docdb_cluster_instance:
  name: {scope: region, attributes: [identifier], ignore_case: [identifier], second_creation: fails}
  access: none
  unset: [publicly_accessible]
  deletion:
    remains:
      - {data: recoverable, text: "whatever remains of its cluster, which holds the data"}

aws_docdb_cluster_parameter_group:
  name: {scope: region, attributes: [name], ignore_case: [name], second_creation: fails}
  access: none

aws_docdb_cluster_snapshot:
  name: {scope: region, attributes: [db_cluster_snapshot_identifier], ignore_case: [db_cluster_snapshot_identifier], second_creation: fails}
  access: none
  deletion:
    remains:
      - {data: lost, text: a snapshot cannot be recovered}

aws_docdb_event_subscription:
  name: {scope: region, attributes: [name], ignore_case: [name], second_creation: fails}
  access: none

aws_docdb_global_cluster:
  name: {scope: account, attributes: [global_cluster_identifier], ignore_case: [global_cluster_identifier], second_creation: fails}
  access: none
  deletion:
    fails:
      - {because: protected, if: {deletion_protection: true}}

aws_docdb_subnet_group:
  name: {scope: region, attributes: [name], ignore_case: [name], second_creation: fails}
  access: none
