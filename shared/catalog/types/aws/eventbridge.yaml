aws_cloudwatch_event_api_destination:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: none

aws_cloudwatch_event_archive:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: none
  harms:
    - {reason: safeguard-removed, subject: Retention, change: sooner, paths: [.retention_days]}
  deletion:
    remains:
      - {data: lost, text: its events go with it}

aws_cloudwatch_event_bus:
  name: {scope: region, attributes: [name], second_creation: fails}
  results: {id: "{name}", arn: "arn:{partition}:events:{region}:{account}:event-bus/{name}"}
  access: none

aws_cloudwatch_event_bus_policy:
  name: {scope: region, attributes: [event_bus_name], defaults: {event_bus_name: default}, second_creation: overwrites}
  access: part
  access_rules: {targets: [event_bus_name], attributes: {policy: {document: nothing}}}
  # https://docs.aws.amazon.com/eventbridge/latest/APIReference/API_PutPermission.html
  policy_size: {attribute: policy, max: 10240, unit: characters, is_quota: true}

aws_cloudwatch_event_connection:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: attributes

aws_cloudwatch_event_endpoint:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: attributes

aws_cloudwatch_event_permission:
  name: {scope: region, attributes: [statement_id, event_bus_name], defaults: {event_bus_name: default}, second_creation: either}
  access: grant
  access_rules: {targets: [event_bus_name, principal], attributes: {action: exact, condition: exact}, harmless: [statement_id]}

aws_cloudwatch_event_rule:
  name: {scope: region, attributes: [name, event_bus_name], defaults: {event_bus_name: default}, second_creation: overwrites}
  id_repeats: name
  results: {name: "{name_prefix?}{generated}", arn: "arn:{partition}:events:{region}:{account}:rule/{name}"}
  results_if: {event_bus_name: default}
  access: attributes
  harms:
    - {reason: service-stopped, subject: Service, disables: true, change: set-off, paths: [.state, .is_enabled]}

aws_cloudwatch_event_target:
  name: {scope: region, attributes: [rule, target_id, event_bus_name], defaults: {event_bus_name: default}, second_creation: overwrites}
  arn_is_argument: true
  access: attributes
  harms:
    - {reason: service-disrupted, subject: "{} will send its traffic elsewhere", change: {loses: []}, paths: [.arn]}
