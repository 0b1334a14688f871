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
  constraints:
    - {id: group-version, if: {parameter_group_name>aws_elasticache_parameter_group.family: {other_version: engine_version}},
      text: "the parameter group's `family` does not fit `engine_version`"}
    - {id: group-engine, if: {engine: [redis, valkey, memcached], parameter_group_name>aws_elasticache_parameter_group.family: {not: {starts: engine}}},
      text: "the parameter group's `family` does not fit `engine`"}
    - {id: default-group-version, if: {engine_version: {any: [{not: changed}, {written: parameter_group_name}]},
      parameter_group_name: {all: [{matches: '^default\.'}, {other_version: engine_version}]}},
      text: "`parameter_group_name` does not fit `engine_version`"}
  refers:
    - {to: subnet_group_name, kinds: [cache-subnet-group]}
    - {to: parameter_group_name, kinds: [cache-parameter-group]}
    - {to: security_group_ids, kinds: [security-group]}
    - {to: notification_topic_arn, kinds: [topic], same_region: true, needed: to-run}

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
  constraints:
    - {id: group-version, if: {parameter_group_name>aws_elasticache_parameter_group.family: {other_version: engine_version}},
      text: "the parameter group's `family` does not fit `engine_version`"}
    - {id: group-engine, if: {engine: [redis, valkey, memcached], parameter_group_name>aws_elasticache_parameter_group.family: {not: {starts: engine}}},
      text: "the parameter group's `family` does not fit `engine`"}
    - {id: default-group-version, if: {engine_version: {any: [{not: changed}, {written: parameter_group_name}]},
      parameter_group_name: {all: [{matches: '^default\.'}, {other_version: engine_version}]}},
      text: "`parameter_group_name` does not fit `engine_version`"}
    - {id: default-group-engine, if: {engine: {all: [valkey, {any: [{not: changed}, {written: parameter_group_name}]}]},
      parameter_group_name: {matches: '^default\.redis'}},
      text: "Valkey needs a `parameter_group_name` of its own engine"}
    - {id: shards-without-cluster-mode, if: {parameter_group_name: {matches: '^default\.(redis|valkey)[0-9.x]+$'}, num_node_groups: {above: 1}},
      text: "`num_node_groups` above 1 needs a parameter group with cluster mode"}
    - {id: no-users, reason: made-public, was: {user_group_ids: set}, if: {auth_token: unset, user_group_ids: unset},
      text: 'without `user_group_ids` or an `auth_token`, clients connect without authentication'}
    - {id: no-token, reason: made-public, was: {user_group_ids: unset, auth_token_update_strategy: {none: DELETE}},
      if: {user_group_ids: unset, auth_token_update_strategy: DELETE},
      text: 'its token is deleted and it has no `user_group_ids`, so clients connect without authentication'}
  refers:
    - {to: subnet_group_name, kinds: [cache-subnet-group]}
    - {to: parameter_group_name, kinds: [cache-parameter-group]}
    - {to: security_group_ids, kinds: [security-group]}
    - {to: kms_key_id, kinds: [key], same_region: true}
    - {to: notification_topic_arn, kinds: [topic], same_region: true, needed: to-run}

aws_elasticache_reserved_cache_node: {access: none}

aws_elasticache_serverless_cache:
  name: {scope: region, attributes: [name], ignore_case: [name], second_creation: fails}
  access: attributes
  unset_with: {security_group_ids: [snapshot_arns_to_restore]}
  deletion:
    remains:
      - {data: unknown}
  constraints:
    - {id: no-users, reason: made-public, was: {user_group_id: set}, if: {user_group_id: unset},
      text: 'without `user_group_id`, clients connect without authentication'}

aws_elasticache_subnet_group:
  name: {scope: region, attributes: [name], ignore_case: [name], second_creation: fails}
  access: none
  refers:
    - {to: subnet_ids, kinds: [subnet]}

aws_elasticache_user:
  name: {scope: region, attributes: [user_id], ignore_case: [user_id], second_creation: fails}
  access: grant
  constraints:
    - {id: no-password-mode, reason: made-public, was: {authentication_mode.type: [password, iam]},
      if: {access_string: {matches: (^| )on( |$)}, authentication_mode.type: no-password-required}, text: the user signs in without a password}

aws_elasticache_user_group:
  name: {scope: region, attributes: [user_group_id], ignore_case: [user_group_id], second_creation: fails}
  access: grant

aws_elasticache_user_group_association:
  name: {scope: region, attributes: [user_group_id, user_id], ignore_case: [user_group_id, user_id], second_creation: either}
  access: grant
