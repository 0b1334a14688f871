aws_cloudwatch_alarm_mute_rule:
  name: {scope: region, attributes: [name], second_creation: overwrites}
  access: none
  keeps_manual_approval: true

aws_cloudwatch_composite_alarm:
  name: {scope: region, attributes: [alarm_name], second_creation: overwrites}
  access: none
  deletion: {disposable: true}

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

aws_cloudwatch_metric_stream:
  name: {scope: region, attributes: [name], second_creation: overwrites}
  access: attributes
  harms:
    - {reason: monitoring-reduced, subject: Metrics, change: deleted}

aws_cloudwatch_otel_enrichment:
  name: {scope: region, attributes: [], second_creation: either}
  access: none
  keeps_manual_approval: true
