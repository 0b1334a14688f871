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

aws_sns_topic_data_protection_policy:
  name: {scope: global, attributes: [arn], second_creation: overwrites}
  arn_is_argument: true
  access: limits

aws_sns_topic_policy:
  name: {scope: global, attributes: [arn], second_creation: overwrites}
  arn_is_argument: true
  access: part
  access_rules: {targets: [arn], attributes: {policy: {document: default}}, harmless: [owner]}

aws_sns_topic_subscription:
  name: {scope: global, attributes: [topic_arn, protocol, endpoint], second_creation: either}
  access: grant
  access_sentences:
    - {may_be: other-account, text: "Topic {topic_arn} will send its messages to {endpoint}"}
    - {may_be: other-account, text: "<The topic> gets a new[ {protocol}] subscriber[, {endpoint}]"}
