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

aws_cloudwatch_log_delivery_destination:
  name: {scope: region, attributes: [name], second_creation: either}
  access: none

aws_cloudwatch_log_delivery_destination_policy:
  name: {scope: region, attributes: [delivery_destination_name], second_creation: overwrites}
  access: either

aws_cloudwatch_log_delivery_source:
  name: {scope: region, attributes: [name], second_creation: either}
  access: none

aws_cloudwatch_log_destination:
  name: {scope: region, attributes: [name], second_creation: overwrites}
  access: attributes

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

aws_cloudwatch_log_index_policy:
  name: {scope: region, attributes: [log_group_name], second_creation: overwrites}
  access: attributes

aws_cloudwatch_log_metric_filter:
  name: {scope: region, attributes: [log_group_name, name], second_creation: overwrites}
  access: none
  harms:
    - {reason: monitoring-reduced, subject: Alerting, change: deleted}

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

aws_cloudwatch_log_subscription_filter:
  name: {scope: region, attributes: [log_group_name, name], second_creation: overwrites}
  access: grant
  access_sentences:
    - {may_be: other-account, text: "Sends the logs[ of {log_group_name}] to a destination[, {destination_arn}]"}

aws_cloudwatch_log_transformer:
  name: {scope: global, attributes: [log_group_arn], second_creation: overwrites}
  access: none

aws_cloudwatch_query_definition: {access: none}
