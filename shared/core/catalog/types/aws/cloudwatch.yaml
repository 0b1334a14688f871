aws_cloudwatch_alarm_mute_rule:
  name: {scope: region, attributes: [name], second_creation: overwrites}
  access: none
  keeps_manual_approval: true

aws_cloudwatch_composite_alarm:
  name: {scope: region, attributes: [alarm_name], second_creation: overwrites}
  access: none
  deletion: {disposable: true}
  sends: {what: notifications, to: [alarm_actions, insufficient_data_actions, ok_actions], only_with_account: true}

aws_cloudwatch_contributor_insight_rule:
  name: {scope: region, attributes: [rule_name], second_creation: overwrites}
  access: none
  deletion: {disposable: true}

aws_cloudwatch_contributor_managed_insight_rule: {access: none}

aws_cloudwatch_dashboard:
  name: {scope: account, attributes: [dashboard_name], second_creation: overwrites}
  access: none

aws_cloudwatch_metric_alarm:
  name: {scope: region, attributes: [alarm_name], second_creation: overwrites}
  results: {arn: "arn:{partition}:cloudwatch:{region}:{account}:alarm:{alarm_name}"}
  access: none
  needs:
    - {id: topic-key, service: cloudwatch.amazonaws.com, to: alarm_actions>aws_sns_topic.kms_master_key_id, type: aws_kms_key, by_name: true,
      actions: [kms:GenerateDataKey], verb: encrypt its message with}
    - {id: function, service: lambda.alarms.cloudwatch.amazonaws.com, to: alarm_actions, type: aws_lambda_function, actions: [lambda:InvokeFunction],
      verb: invoke}
  constraints:
    - {id: beyond-a-day, if: {period: {below: 3600}, period * evaluation_periods: {above: 86400}},
      text: "with a `period` below an hour, `period` times `evaluation_periods` can be at most a day"}
    - {id: beyond-a-week, if: {period: {above: 3599}, period * evaluation_periods: {above: 604800}},
      text: "`period` times `evaluation_periods` can be at most a week"}
    - {id: query-beyond-a-week, each: metric_query, if: {metric.period * .evaluation_periods: {above: 604800}},
      text: "a query's `period` times `evaluation_periods` can be at most a week"}
    - {id: datapoints, if: {evaluation_periods: {above: 0}, datapoints_to_alarm: {above: evaluation_periods}},
      text: "`datapoints_to_alarm` cannot exceed `evaluation_periods`"}
    - {id: arn-as-dimension, if: {namespace: {matches: '^AWS/(\w+ELB|Lambda|SQS|SNS|RDS|DynamoDB|ECS|EC2|ElastiCache|Kinesis)$'},
      dimensions.*: {matches: '^arn:'}}, severity: medium, text: "`dimensions` take a name or ARN suffix, so an ARN finds no data"}
    - {id: global-metric, if: {namespace: [AWS/CloudFront, AWS/Billing, AWS/Route53], region: {not: {matches: '^(us-east-1|us-gov|us-iso|cn-|eusc-)'}}},
      severity: medium, text: "the metrics of this `namespace` exist only in us-east-1"}
    - {id: topic-region, if: {alarm_actions>aws_sns_topic.region: {not: {among: region}}}, text: "a topic in `alarm_actions` must be in the alarm's region"}
    - {id: key-of-aws, if: {alarm_actions>aws_sns_topic.kms_master_key_id: alias/aws/sns},
      text: "CloudWatch cannot publish to a topic with the key `alias/aws/sns`"}
    - {id: no-result, if: {count(metric_query): {above: 0}, metric_query.return_data: unset}, text: "one `metric_query` must have `return_data`"}
    - {id: query-id, if: {metric_query.id: {not: {matches: '^[a-z]\w*$'}}},
      text: "the `id` of a query must begin in lower case, and have only letters, digits and _"}
  sends: {what: notifications, to: [alarm_actions, insufficient_data_actions, ok_actions], only_with_account: true}
  refers:
    - {to: alarm_actions, kinds: [topic, function], same_region: true, needed: to-run}
    - {to: ok_actions, kinds: [topic, function], same_region: true, needed: to-run}
    - {to: insufficient_data_actions, kinds: [topic, function], same_region: true, needed: to-run}

aws_cloudwatch_metric_stream:
  name: {scope: region, attributes: [name], second_creation: overwrites}
  access: attributes
  harms:
    - {reason: monitoring-reduced, subject: Metrics, change: deleted}

aws_cloudwatch_otel_enrichment:
  name: {scope: region, attributes: [], second_creation: either}
  access: none
  keeps_manual_approval: true
