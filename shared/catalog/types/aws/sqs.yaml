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

aws_sqs_queue_policy:
  name: {scope: global, attributes: [queue_url], second_creation: overwrites}
  access: part
  access_rules: {targets: [queue_url], attributes: {policy: {document: nothing}}}
  setting_of: {attribute: queue_url}

aws_sqs_queue_redrive_allow_policy:
  name: {scope: global, attributes: [queue_url], second_creation: overwrites}
  access: attributes

aws_sqs_queue_redrive_policy:
  name: {scope: global, attributes: [queue_url], second_creation: overwrites}
  access: none
  harms:
    - {reason: safeguard-removed, subject: Dead-letter queue, change: deleted}
