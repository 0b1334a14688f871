aws_elasticache_cluster:
  name: {scope: region, attributes: [cluster_id], ignore_case: [cluster_id], second_creation: fails}
  access: attributes
  unset_with: {security_group_ids: [replication_group_id, snapshot_arns, snapshot_name]}
  harms:
    - {reason: service-disrupted, subject: Restart, change: restarts, paths: [.node_type, .engine, .engine_version]}
  deletion:
    remains:
      - {if: {replication_group_id: set}, data: recoverable, text: whatever remains of its replication group}
      - {if: {engine: memcached}, data: lost, text: memcached has no snapshots}
      - {if: {final_snapshot_identifier: set}, data: named-snapshot, text: "final snapshot {final_snapshot_identifier}"}
      - {if: {final_snapshot_identifier: unset}, data: lost, text: it takes no final snapshot}

aws_elasticache_global_replication_group:
  access: none
  unset: [auth_token_enabled]

aws_elasticache_parameter_group:
  name: {scope: region, attributes: [name], ignore_case: [name], second_creation: fails}
  access: none

aws_elasticache_replication_group:
  name: {scope: region, attributes: [replication_group_id], ignore_case: [replication_group_id], second_creation: fails}
  results: {primary_endpoint_address: "{generated}", reader_endpoint_address: "{generated}"}
  access: attributes
  unset: [security_group_names]
  unset_with: {security_group_ids: [global_replication_group_id, snapshot_arns, snapshot_name]}
  harms:
    - {reason: service-disrupted, subject: Restart, change: restarts, paths: [.node_type, .engine, .engine_version]}
  deletion:
    remains:
      - {if: {final_snapshot_identifier: set}, data: named-snapshot, text: "final snapshot {final_snapshot_identifier}"}
      - {if: {final_snapshot_identifier: unset}, data: lost, text: it takes no final snapshot}

aws_elasticache_reserved_cache_node: {access: none}

aws_elasticache_serverless_cache:
  name: {scope: region, attributes: [name], ignore_case: [name], second_creation: fails}
  access: attributes
  unset_with: {security_group_ids: [snapshot_arns_to_restore]}
  deletion:
    remains:
      - {data: unknown}

aws_elasticache_subnet_group:
  name: {scope: region, attributes: [name], ignore_case: [name], second_creation: fails}
  access: none

aws_elasticache_user:
  name: {scope: region, attributes: [user_id], ignore_case: [user_id], second_creation: fails}
  access: grant

aws_elasticache_user_group:
  name: {scope: region, attributes: [user_group_id], ignore_case: [user_group_id], second_creation: fails}
  access: grant

aws_elasticache_user_group_association:
  name: {scope: region, attributes: [user_group_id, user_id], ignore_case: [user_group_id, user_id], second_creation: either}
  access: grant
