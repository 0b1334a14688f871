aws_sqs_queue:
  name: {scope: region, attributes: [name], second_creation: either}
  results:
    name: "{name_prefix?}{generated}"
    arn: "arn:{partition}:sqs:{region}:{account}:{name}"
    url: "https://sqs.{region}.{dns_suffix}/{account}/{name}"
    id: "{url}"
  access: attributes
  access_rules: {attributes: {policy: {document: nothing}}}
  unset: [policy, redrive_allow_policy]
  deletion:
    remains:
      - {data: lost, text: its messages go with it}
  resource_policy: {attribute: policy, set_by: [aws_sqs_queue_policy, queue_url]}
  constraints:
    - {id: fifo-dead-letters, if: {fifo_queue: true, redrive_policy.deadLetterTargetArn: {matches: ':sqs:[^.]+$'}},
      text: "a FIFO queue's `redrive_policy` needs a FIFO dead-letter queue"}
    - {id: standard-dead-letters, if: {fifo_queue: unset, redrive_policy.deadLetterTargetArn: {matches: '\.fifo$'}},
      text: "a standard queue's `redrive_policy` needs a standard dead-letter queue"}
  refers:
    - {to: kms_master_key_id, kinds: [key], same_region: true, needed: to-run}
    - {to: redrive_policy.deadLetterTargetArn, kinds: [queue], same_region: true}

aws_sqs_queue_policy:
  name: {scope: global, attributes: [queue_url], second_creation: overwrites}
  access: part
  access_rules: {targets: [queue_url], attributes: {policy: {document: nothing}}}
  setting_of: {attribute: queue_url}
  constraints:
    - {id: principal, if: {policy.Statement.Principal.AWS: {matches: '^arn:.*(\*|:group/)|^arn:[^:]+:iam:::|^[^:]+\.amazonaws\.com$|^\d{1,11}$'}},
      text: "an AWS `Principal` must be an account, a role or a user, without wildcards in its ARN"}
  refers:
    - {to: queue_url, kinds: [queue]}

aws_sqs_queue_redrive_allow_policy:
  name: {scope: global, attributes: [queue_url], second_creation: overwrites}
  access: attributes

aws_sqs_queue_redrive_policy:
  name: {scope: global, attributes: [queue_url], second_creation: overwrites}
  access: none
  harms:
    - {reason: safeguard-removed, subject: Dead-letter queue, change: deleted}
  constraints:
    - {id: fifo-dead-letters, if: {queue_url: {matches: '\.fifo$'}, redrive_policy.deadLetterTargetArn: {matches: ':sqs:[^.]+$'}},
      text: "a FIFO queue's `redrive_policy` needs a FIFO dead-letter queue"}
