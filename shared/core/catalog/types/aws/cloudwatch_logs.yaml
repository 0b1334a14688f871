aws_cloudwatch_log_account_policy:
  name: {scope: region, attributes: [policy_name, policy_type], second_creation: overwrites}
  access: either

aws_cloudwatch_log_anomaly_detector: {access: none, deletion: {disposable: true}}

aws_cloudwatch_log_data_protection_policy:
  name: {scope: region, attributes: [log_group_name], second_creation: overwrites}
  access: limits

aws_cloudwatch_log_delivery:
  access: none
  harms:
    - {reason: monitoring-reduced, subject: Logging, change: deleted}
  sends: {what: logs, to: [delivery_destination_arn]}

aws_cloudwatch_log_delivery_destination:
  name: {scope: region, attributes: [name], second_creation: either}
  access: none
  sends: {what: logs, to: [delivery_destination_configuration]}

aws_cloudwatch_log_delivery_destination_policy:
  name: {scope: region, attributes: [delivery_destination_name], second_creation: overwrites}
  access: either
  constraints:
    - {id: open-policy, reason: made-public, each: delivery_destination_policy.Statement, if: {Effect: Allow, Condition: unset, Principal: '*'},
      text: 'a statement of `delivery_destination_policy` allows everybody, without a condition'}
    - {id: open-policy-aws, reason: made-public, each: delivery_destination_policy.Statement, if: {Effect: Allow, Condition: unset, Principal.AWS: '*'},
      text: 'a statement of `delivery_destination_policy` allows everybody, without a condition'}

aws_cloudwatch_log_delivery_source:
  name: {scope: region, attributes: [name], second_creation: either}
  access: none

aws_cloudwatch_log_destination:
  name: {scope: region, attributes: [name], second_creation: overwrites}
  access: attributes
  sends: {what: logs, to: [target_arn]}

aws_cloudwatch_log_destination_policy:
  name: {scope: region, attributes: [destination_name], second_creation: overwrites}
  access: part
  access_rules: {targets: [destination_name], attributes: {access_policy: {document: nothing}}, harmless: [force_update]}

aws_cloudwatch_log_group:
  name: {scope: region, attributes: [name], second_creation: fails}
  results: {name: "{name_prefix?}{generated}", id: "{name}", arn: "arn:{partition}:logs:{region}:{account}:log-group:{name}"}
  access: none
  harms:
    - {reason: safeguard-removed, subject: Retention, severity: medium, change: sooner, paths: [.retention_in_days]}
  deletion:
    skipped_by: skip_destroy
    fails:
      - {because: protected, if: {deletion_protection_enabled: true}}
    remains:
      - {data: lost, text: its events go with it}
  needs:
    - {id: key, service: logs.amazonaws.com, to: kms_key_id, type: aws_kms_key, actions: [kms:GenerateDataKey*], verb: use}
  constraints:
    - {id: tag-value, if: {tags_all.*: {matches: '[,;&()''"!?#%<>*]'}}, text: "the value of a tag can have only letters, digits, spaces and _.:/=+-@"}
  refers:
    - {to: kms_key_id, kinds: [key], same_region: true}

aws_cloudwatch_log_index_policy:
  name: {scope: region, attributes: [log_group_name], second_creation: overwrites}
  access: attributes

aws_cloudwatch_log_metric_filter:
  name: {scope: region, attributes: [log_group_name, name], second_creation: overwrites}
  access: none
  harms:
    - {reason: monitoring-reduced, subject: Alerting, change: deleted}
  constraints:
    - {id: default-with-dimensions, if: {metric_transformation.dimensions.*: set, metric_transformation.default_value: {matches: '\d'}},
      text: "a metric with `dimensions` takes no `default_value`"}
    - {id: word-as-operator, if: {pattern: {matches: '(?i)^\s*\{([^"%]|"[^"]*"|%[^%]*%)*[^=\s]\s+(like|and|or|contains)\s'}},
      text: "a JSON `pattern` has only the operators =, !=, <, >, &&, || and IS"}
  refers:
    - {to: log_group_name, kinds: [log-group]}

aws_cloudwatch_log_resource_policy:
  name: {scope: region, attributes: [policy_name, resource_arn], defaults: {policy_name: "", resource_arn: ""}, second_creation: overwrites}
  access: part
  access_rules: {targets: [policy_name, resource_arn], attributes: {policy_document: {document: nothing}}, harmless: [policy_scope, revision_id]}

aws_cloudwatch_log_stream:
  name: {scope: region, attributes: [log_group_name, name], second_creation: fails}
  results: {arn: "arn:{partition}:logs:{region}:{account}:log-group:{log_group_name}:log-stream:{name}"}
  access: none
  deletion:
    remains:
      - {data: lost, text: its events go with it}
  refers:
    - {to: log_group_name, kinds: [log-group]}

aws_cloudwatch_log_subscription_filter:
  name: {scope: region, attributes: [log_group_name, name], second_creation: overwrites}
  access: grant
  access_sentences:
    - {may_be: other-account, text: "Sends the logs[ of {log_group_name}] to a destination[, {destination_arn}]"}
  needs:
    - {id: function, service: logs.amazonaws.com, to: destination_arn, type: aws_lambda_function, actions: [lambda:InvokeFunction], verb: invoke}
    - {id: stream, role: role_arn, to: destination_arn, type: aws_kinesis_stream, actions: [kinesis:PutRecord], verb: write to}
  constraints:
    - {id: no-role, was: {role_arn: unset}, if: {role_arn: unset, destination_arn: {all: [changed, {matches: '^arn:[^:]+:(firehose|kinesis):'}]}},
      text: "a stream as `destination_arn` needs a `role_arn`"}
  sends: {what: logs, to: [destination_arn]}
  refers:
    - {to: log_group_name, kinds: [log-group]}
    - {to: destination_arn, kinds: [function, stream]}
    - {to: role_arn, kinds: [role]}

aws_cloudwatch_log_transformer:
  name: {scope: global, attributes: [log_group_arn], second_creation: overwrites}
  access: none

aws_cloudwatch_query_definition: {access: none}
