aws_sns_platform_application:
  name: {scope: region, attributes: [name, platform], second_creation: either}
  access: attributes

aws_sns_sms_preferences:
  name: {scope: region, attributes: [], second_creation: overwrites}
  access: attributes

aws_sns_topic:
  name: {scope: region, attributes: [name], second_creation: either}
  id_repeats: arn
  results: {name: "{name_prefix?}{generated}", arn: "arn:{partition}:sns:{region}:{account}:{name}"}
  access: attributes
  access_rules: {attributes: {policy: {document: default}}}
  unset: [policy]
  harms:
    - {reason: monitoring-reduced, subject: Logging, change: emptied, paths: [.*_feedback_role_arn]}
  resource_policy: {attribute: policy, set_by: [aws_sns_topic_policy, arn],
    default: '{"Statement": {"Effect": "Allow", "Principal": "*", "Action": "sns:Publish", "Condition": {"StringEquals": {"aws:SourceOwner": "own"}}}}'}
  refers:
    - {to: kms_master_key_id, kinds: [key], same_region: true, needed: to-run}

aws_sns_topic_data_protection_policy:
  name: {scope: global, attributes: [arn], second_creation: overwrites}
  arn_is_argument: true
  access: limits

aws_sns_topic_policy:
  name: {scope: global, attributes: [arn], second_creation: overwrites}
  arn_is_argument: true
  access: part
  access_rules: {targets: [arn], attributes: {policy: {document: default}}, harmless: [owner]}
  constraints:
    - {id: principal, if: {policy.Statement.Principal.AWS: {matches: '^arn:.*(\*|:group/)|^arn:[^:]+:iam:::|^[^:]+\.amazonaws\.com$|^\d{1,11}$'}},
      text: "an AWS `Principal` must be an account, a role or a user, without wildcards in its ARN"}
  refers:
    - {to: arn, kinds: [topic]}

aws_sns_topic_subscription:
  name: {scope: global, attributes: [topic_arn, protocol, endpoint], second_creation: either}
  access: grant
  access_sentences:
    - {may_be: other-account, text: "Topic {topic_arn} will send its messages to {endpoint}"}
    - {may_be: other-account, text: "<The topic> gets|get a new[ {protocol}] subscriber[, {endpoint}]"}
  needs:
    - {id: queue, service: sns.amazonaws.com, source: topic_arn>aws_sns_topic.arn, to: endpoint, type: aws_sqs_queue, actions: [sqs:SendMessage],
      who: topic_arn>aws_sns_topic, verb: send to}
    - {id: queue-key, service: sns.amazonaws.com, to: endpoint>aws_sqs_queue.kms_master_key_id, type: aws_kms_key, by_name: true,
      actions: [kms:GenerateDataKey], who: topic_arn>aws_sns_topic, verb: encrypt messages with}
    - {id: function, service: sns.amazonaws.com, source: topic_arn>aws_sns_topic.arn, to: endpoint, type: aws_lambda_function, actions: [lambda:InvokeFunction],
      who: topic_arn>aws_sns_topic, verb: invoke}
  constraints:
    - {id: fifo-queue, if: {protocol: sqs, topic_arn: {matches: ':sns:[^.]+$'}, endpoint: {matches: '\.fifo$'}},
      text: "a standard topic cannot have a FIFO queue as its `endpoint`"}
    - {id: fifo-topic, if: {topic_arn: {matches: '\.fifo$'}, protocol: [lambda, http, https, email, email-json, sms]},
      text: "a FIFO topic needs the `protocol` sqs"}
    - {id: endpoint-no-arn, if: {protocol: [sqs, lambda, firehose], endpoint: {not: {matches: '^arn:'}}}, text: "with this protocol, `endpoint` must be an ARN"}
    - {id: key-of-aws, if: {endpoint>aws_sqs_queue.kms_master_key_id: alias/aws/sqs}, text: "SNS cannot send to a queue with the key `alias/aws/sqs`"}
  sends: {what: messages, to: [endpoint]}
  refers:
    - {to: topic_arn, kinds: [topic]}
    - {to: endpoint, kinds: [function, queue], needed: to-run, unless: {protocol: {none: [lambda, sqs]}}}
    - {to: subscription_role_arn, kinds: [role], needed: to-run}
    - {to: redrive_policy.deadLetterTargetArn, kinds: [queue], same_region: true, needed: to-run}
