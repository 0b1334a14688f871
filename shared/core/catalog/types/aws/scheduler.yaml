aws_scheduler_schedule:
  name: {scope: region, attributes: [name, group_name], defaults: {group_name: default}, second_creation: fails}
  access: attributes
  access_sentences:
    - {attribute: target, may_be: any, text: "Calls {target.arn} as role {target.role_arn}"}
  harms:
    - {reason: service-disrupted, subject: "{} will send its traffic elsewhere", change: {loses: []}, paths: [.arn, target.arn]}
  needs:
    - {id: role, service: scheduler.amazonaws.com, to: target.role_arn, type: aws_iam_role, actions: [sts:AssumeRole], verb: assume}
    - {id: function, unless: {state: DISABLED}, role: target.role_arn, to: target.arn, type: aws_lambda_function, actions: [lambda:InvokeFunction],
      verb: invoke}
    - {id: queue, unless: {state: DISABLED}, role: target.role_arn, to: target.arn, type: aws_sqs_queue, actions: [sqs:SendMessage], verb: send to}
    - {id: state-machine, unless: {state: DISABLED}, role: target.role_arn, to: target.arn, type: aws_sfn_state_machine, actions: [states:StartExecution],
      verb: start}
    - {id: task, unless: {state: DISABLED}, role: target.role_arn, to: target.ecs_parameters.task_definition_arn, actions: [ecs:RunTask], verb: run its task}
  constraints:
    - {id: schedule, if: {schedule_expression: {any: [{all: [{matches: ^cron}, {fault: cron-optional-year}]},
      {not: {matches: '^\s*(cron|at|rate)'}},
      {matches: '^rate.*(second|week|month)'}]}}, text: "`schedule_expression` is no valid cron(), rate() or at()"}
  sends: {what: events, to: [target]}
  refers:
    - {to: target.role_arn, kinds: [role]}
    - {to: target.arn, kinds: [function, queue, topic, ecs-cluster, event-bus], needed: to-run}
    - {to: target.dead_letter_config.arn, kinds: [queue], needed: to-run}
    - {to: kms_key_arn, kinds: [key], same_region: true}

aws_scheduler_schedule_group:
  name: {scope: region, attributes: [name], second_creation: fails}
  results: {name: "{name_prefix?}{generated}", arn: "arn:{partition}:scheduler:{region}:{account}:schedule-group/{name}"}
  access: none
