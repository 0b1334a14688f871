aws_neptune_cluster:
  name: {scope: region, attributes: [cluster_identifier], ignore_case: [cluster_identifier], second_creation: fails}
  access: attributes
  unset_with: {vpc_security_group_ids: [global_cluster_identifier, replication_source_identifier, snapshot_identifier]}
  harms:
    - {reason: service-disrupted, subject: Major upgrade, change: upgrade, paths: [.engine_version]}
    - {reason: service-disrupted, subject: Restart, change: restarts, paths: [.engine_version, .port]}
  deletion:
    fails:
      - {because: protected, if: {deletion_protection: true}}
      - {because: snapshot-name, if: {final_snapshot_identifier: unset, skip_final_snapshot: unset}}
    remains:
      - {if: {skip_final_snapshot: unset, final_snapshot_identifier: set}, data: named-snapshot, text: "final snapshot {final_snapshot_identifier}"}
      - {if: {skip_final_snapshot: true}, data: lost, text: its automatic backups go with it}

aws_neptune_cluster_endpoint: {access: none}

aws_neptune_cluster_instance:
  name: {scope: region, attributes: [identifier], ignore_case: [identifier], second_creation: fails}
  access: attributes
  deletion:
    remains:
      - {data: recoverable, text: "whatever remains of its cluster, which holds the data"}

aws_neptune_cluster_parameter_group:
  name: {scope: region, attributes: [name], ignore_case: [name], second_creation: fails}
  access: none

aws_neptune_cluster_snapshot:
  name: {scope: region, attributes: [db_cluster_snapshot_identifier], ignore_case: [db_cluster_snapshot_identifier], second_creation: fails}
  access: none
  deletion:
    remains:
      - {data: lost, text: a snapshot cannot be recovered}

aws_neptune_event_subscription:
  name: {scope: region, attributes: [name], ignore_case: [name], second_creation: fails}
  access: none

aws_neptune_global_cluster:
  name: {scope: account, attributes: [global_cluster_identifier], ignore_case: [global_cluster_identifier], second_creation: fails}
  access: none
  deletion:
    fails:
      - {because: protected, if: {deletion_protection: true}}

aws_neptune_parameter_group:
  name: {scope: region, attributes: [name], ignore_case: [name], second_creation: fails}
  access: none

aws_neptune_subnet_group:
  name: {scope: region, attributes: [name], ignore_case: [name], second_creation: fails}
  access: none
