aws_cloudwatch_event_api_destination:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: none
  sends: {what: events, to: [invocation_endpoint]}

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
  constraints:
    - {id: schedule, if: {schedule_expression: {any: [{fault: cron}, {not: {matches: '^\s*(cron|rate)'}}]}},
      text: "`schedule_expression` is no valid cron() or rate()", fix: "cron() has six fields, with ? for one of the two days."}
    - {id: schedule-on-own-bus, if: {schedule_expression: set, event_bus_name: {not: {matches: '(^|/)default$'}}},
      text: "a schedule works only with the default `event_bus_name`"}
    - {id: rate-unit, if: {schedule_expression: {matches: '^rate\((1 \w+s|([2-9]|\d\d+) \w+[^s])\)'}},
      text: "in `schedule_expression`, the unit is singular for 1, and plural otherwise"}
    - {id: pattern-value, if: {event_pattern: {matches: '^\{\s*"(source|detail-type)"\s*:\s*"|,\s*"(source|detail-type)"\s*:\s*"'}},
      text: "each value of `event_pattern` must be in a list"}
  refers:
    - {to: event_bus_name, kinds: [event-bus]}
    - {to: role_arn, kinds: [role], needed: to-run}

aws_cloudwatch_event_target:
  name: {scope: region, attributes: [rule, target_id, event_bus_name], defaults: {event_bus_name: default}, second_creation: overwrites}
  arn_is_argument: true
  access: attributes
  harms:
    - {reason: service-disrupted, subject: "{} will send its traffic elsewhere", change: {loses: []}, paths: [.arn]}
  needs:
    - {id: function, unless: {rule>aws_cloudwatch_event_rule.state: DISABLED}, if: {role_arn: unset}, service: events.amazonaws.com,
      source: rule>aws_cloudwatch_event_rule.arn, to: arn, type: aws_lambda_function, actions: [lambda:InvokeFunction], who: rule>aws_cloudwatch_event_rule,
      verb: invoke}
    - {id: queue, unless: {rule>aws_cloudwatch_event_rule.state: DISABLED}, if: {role_arn: unset}, service: events.amazonaws.com,
      source: rule>aws_cloudwatch_event_rule.arn, to: arn, type: aws_sqs_queue, actions: [sqs:SendMessage], who: rule>aws_cloudwatch_event_rule, verb: send to}
    - {id: topic, unless: {rule>aws_cloudwatch_event_rule.state: DISABLED}, if: {role_arn: unset}, service: events.amazonaws.com, to: arn, type: aws_sns_topic,
      actions: [sns:Publish], who: rule>aws_cloudwatch_event_rule, verb: publish to}
    - {id: queue-key, unless: {rule>aws_cloudwatch_event_rule.state: DISABLED}, if: {role_arn: unset}, service: events.amazonaws.com,
      to: arn>aws_sqs_queue.kms_master_key_id, type: aws_kms_key, by_name: true, actions: [kms:GenerateDataKey], who: rule>aws_cloudwatch_event_rule,
      verb: encrypt messages with}
    - {id: topic-key, unless: {rule>aws_cloudwatch_event_rule.state: DISABLED}, if: {role_arn: unset}, service: events.amazonaws.com,
      to: arn>aws_sns_topic.kms_master_key_id, type: aws_kms_key, by_name: true, actions: [kms:GenerateDataKey], who: rule>aws_cloudwatch_event_rule,
      verb: encrypt messages with}
    - {id: dead-letter-queue, unless: {rule>aws_cloudwatch_event_rule.state: DISABLED}, service: events.amazonaws.com,
      source: rule>aws_cloudwatch_event_rule.arn, to: dead_letter_config.arn, type: aws_sqs_queue, actions: [sqs:SendMessage],
      who: rule>aws_cloudwatch_event_rule, verb: send failed events to}
    - {id: role, service: events.amazonaws.com, to: role_arn, type: aws_iam_role, actions: [sts:AssumeRole], who: rule>aws_cloudwatch_event_rule, verb: assume}
    - {id: state-machine, unless: {rule>aws_cloudwatch_event_rule.state: DISABLED}, role: role_arn, to: arn, type: aws_sfn_state_machine,
      actions: [states:StartExecution], who: rule>aws_cloudwatch_event_rule, verb: start}
    - {id: stream, unless: {rule>aws_cloudwatch_event_rule.state: DISABLED}, role: role_arn, to: arn, type: aws_kinesis_stream, actions: [kinesis:PutRecord*],
      who: rule>aws_cloudwatch_event_rule, verb: write to}
    - {id: task, unless: {rule>aws_cloudwatch_event_rule.state: DISABLED}, role: role_arn, to: ecs_target.task_definition_arn, actions: [ecs:RunTask],
      who: rule>aws_cloudwatch_event_rule, verb: run its task}
    - {id: invocation, unless: {rule>aws_cloudwatch_event_rule.state: DISABLED}, role: role_arn, to: arn, type: aws_lambda_function,
      actions: [lambda:InvokeFunction], who: rule>aws_cloudwatch_event_rule, verb: invoke}
  constraints:
    - {id: fifo-group, if: {arn: {matches: ':sqs:.*\.fifo$'}, sqs_target.message_group_id: unset},
      text: "a FIFO queue needs the `message_group_id` of `sqs_target`"}
    - {id: no-role, if: {arn: {matches: '^arn:[^:]+:(states|ecs|kinesis|firehose|batch|codebuild|codepipeline):'}, role_arn: unset},
      text: "this kind of target needs a `role_arn`"}
    - {id: key-of-aws, if: {role_arn: unset, arn>aws_sqs_queue.kms_master_key_id: alias/aws/sqs},
      text: "EventBridge cannot send to a queue with the key `alias/aws/sqs`"}
    - {id: topic-key-of-aws, if: {role_arn: unset, arn>aws_sns_topic.kms_master_key_id: alias/aws/sns},
      text: "EventBridge cannot publish to a topic with the key `alias/aws/sns`"}
  sends: {what: events, to: [arn, dead_letter_config]}
  refers:
    - {to: rule, kinds: [event-rule], with: [event_bus_name]}
    - {to: arn, kinds: [function, queue, topic, stream, ecs-cluster, log-group, event-bus], needed: to-run}
    - {to: role_arn, kinds: [role], needed: to-run}
    - {to: dead_letter_config.arn, kinds: [queue], same_region: true, needed: to-run}
    - {to: ecs_target.network_configuration.subnets, kinds: [subnet], needed: to-run}
    - {to: ecs_target.network_configuration.security_groups, kinds: [security-group], needed: to-run}
