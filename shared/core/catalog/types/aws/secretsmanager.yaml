aws_secretsmanager_secret:
  name: {scope: region, attributes: [name], second_creation: fails}
  id_repeats: arn
  results: {name: "{name_prefix?}{generated}", arn: "arn:{partition}:secretsmanager:{region}:{account}:secret:{name}-{generated}"}
  access: attributes
  access_rules: {attributes: {policy: {document: nothing}}}
  unset: [policy]
  # https://docs.aws.amazon.com/secretsmanager/latest/apireference/API_PutResourcePolicy.html
  policy_size: {attribute: policy, max: 20480, unit: characters}
  deletion:
    fails:
      # https://docs.aws.amazon.com/secretsmanager/latest/apireference/API_CreateSecret.html
      - {because: reserved-name, if: {recovery_window_in_days: set}}
    remains:
      - {if: {recovery_window_in_days: set}, data: recoverable, text: "recoverable for {recovery_window_in_days} days"}
      - {if: {recovery_window_in_days: unset}, data: lost, text: it has no recovery window}
  resource_policy: {attribute: policy, set_by: [aws_secretsmanager_secret_policy, secret_arn]}
  refers:
    - {to: kms_key_id, kinds: [key], same_region: true}

aws_secretsmanager_secret_policy:
  name: {scope: global, attributes: [secret_arn], second_creation: overwrites}
  access: part
  access_rules: {targets: [secret_arn], attributes: {block_public_policy: closes, policy: {document: nothing}}}
  # https://docs.aws.amazon.com/secretsmanager/latest/apireference/API_PutResourcePolicy.html
  policy_size: {attribute: policy, max: 20480, unit: characters}

aws_secretsmanager_secret_rotation:
  name: {scope: region, attributes: [secret_id], second_creation: overwrites}
  access: none
  harms:
    - {reason: safeguard-removed, subject: Rotation, change: deleted}
  constraints:
    - {id: schedule, if: {rotation_rules.schedule_expression: {any: [{all: [{matches: ^cron}, {fault: cron}]}, {matches: '^rate\(([0-3] hour|\d+ minute)'}]}},
      text: "`schedule_expression` must be a valid cron(), or a rate() in days or of 4 hours or more"}
  needs:
    - {id: function, service: secretsmanager.amazonaws.com, to: rotation_lambda_arn, type: aws_lambda_function, actions: [lambda:InvokeFunction], verb: invoke}
  refers:
    - {to: secret_id, kinds: [secret], same_region: true}
    - {to: rotation_lambda_arn, kinds: [function], same_region: true}

aws_secretsmanager_secret_version:
  access: none
  deletion:
    revision_of: secret_id
    remains:
      - {data: unknown}
  refers:
    - {to: secret_id, kinds: [secret], same_region: true}

aws_secretsmanager_tag:
  name: {scope: region, attributes: [secret_id, key], second_creation: overwrites}
  access: either
  keeps_manual_approval: true
