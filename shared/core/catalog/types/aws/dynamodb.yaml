aws_dynamodb_contributor_insights:
  name: {scope: region, attributes: [table_name, index_name], defaults: {index_name: ""}, second_creation: overwrites}
  access: none
  harms:
    - {reason: monitoring-reduced, subject: Metrics, change: deleted}

aws_dynamodb_global_secondary_index:
  name: {scope: region, attributes: [table_name, index_name], second_creation: fails}
  access: none
  keeps_manual_approval: true

aws_dynamodb_global_table:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: none
  deletion:
    remains:
      - {data: unknown}

aws_dynamodb_kinesis_streaming_destination:
  name: {scope: region, attributes: [table_name, stream_arn], second_creation: either}
  access: none

aws_dynamodb_resource_policy:
  name: {scope: global, attributes: [resource_arn], second_creation: overwrites}
  access: part
  access_rules: {targets: [resource_arn], attributes: {policy: {document: nothing}}, harmless: [confirm_remove_self_resource_access, revision_id]}
  # https://docs.aws.amazon.com/amazondynamodb/latest/APIReference/API_PutResourcePolicy.html
  policy_size: {attribute: policy, max: 20480, unit: bytes}

aws_dynamodb_table:
  name: {scope: region, attributes: [name], second_creation: fails}
  results:
    id: "{name}"
    arn: "arn:{partition}:dynamodb:{region}:{account}:table/{name}"
    stream_label: "{generated}"
    stream_arn: "{arn}/stream/{stream_label}"
  access: none
  harms:
    - {reason: safeguard-removed, subject: Retention of expired items, change: turned-on, paths: [ttl.enabled]}
    - {reason: service-stopped, subject: Indexes, change: fewer, paths: [.global_secondary_index]}
  deletion:
    fails:
      - {because: protected, if: {deletion_protection_enabled: true}}
      - {because: protected, if: {replica.deletion_protection_enabled: true}}
    remains:
      - {if: {point_in_time_recovery.enabled: true}, data: recoverable, text: "a system backup, for 35 days"}
      - {if: {point_in_time_recovery.enabled: unset}, data: lost, text: point-in-time recovery is off}
  resource_policy: {bypassed_by: [aws_dynamodb_resource_policy, resource_arn]}
  constraints:
    - {id: projection, each: global_secondary_index, if: {projection_type: [ALL, KEYS_ONLY], non_key_attributes: set},
      text: "the `non_key_attributes` of {block} need the `projection_type` INCLUDE"}
    - {id: index-projection, each: global_secondary_index, reason: index-rebuilt, was: {name: set}, if: {name: {not: changed}, projection_type: changed},
      text: "{block} gets another projection, so queries on it fail until it is built again"}
    - {id: index-attributes, each: global_secondary_index, reason: index-rebuilt, was: {name: set},
      if: {name: {not: changed}, projection_type: {not: changed}, non_key_attributes: changed},
      text: "{block} gets other attributes, so queries on it fail until it is built again"}
    - {id: index-key, each: global_secondary_index, reason: index-rebuilt, was: {hash_key: set}, if: {name: {not: changed}, hash_key: {all: [set, changed]}},
      text: "{block} gets another key, so queries on it fail until it is built again"}
    - {id: index-range-key, each: global_secondary_index, reason: index-rebuilt, was: {hash_key: set},
      if: {name: {not: changed}, hash_key: {all: [set, {not: changed}]}, range_key: changed},
      text: "{block} gets another sort key, so queries on it fail until it is built again"}
    - {id: index-key-schema, each: global_secondary_index, reason: index-rebuilt, was: {key_schema: set},
      if: {name: {not: changed}, key_schema: {all: [set, changed]}}, text: "{block} gets another key, so queries on it fail until it is built again"}
    - {id: index-name, each: global_secondary_index, reason: index-rebuilt, was: {name: set}, if: {name: changed},
      text: "{block} takes the place of an index that is deleted, so queries on that fail"}
    - {id: tag-value, if: {tags_all.*: {matches: '[,;&()''"!?#%<>*]'}}, text: "the value of a tag can have only letters, digits, spaces and _.:/=+-@"}
  unsent:
    - {attributes: [read_capacity, write_capacity], sent_with: [billing_mode]}
    - {attributes: [global_secondary_index]}
  refers:
    - {to: server_side_encryption.kms_key_arn, kinds: [key], same_region: true}

aws_dynamodb_table_export: {access: exposes}
aws_dynamodb_table_item: {access: none}

aws_dynamodb_table_replica:
  access: none
  harms:
    - {reason: safeguard-removed, subject: Redundancy, change: deleted}
  deletion:
    fails:
      - {because: protected, if: {deletion_protection_enabled: true}}
    remains:
      - {data: recoverable, text: "whatever remains of its main table: it is a replica"}

aws_dynamodb_tag:
  name: {scope: global, attributes: [resource_arn, key], second_creation: overwrites}
  access: none
