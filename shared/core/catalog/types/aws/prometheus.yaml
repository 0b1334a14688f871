aws_prometheus_alert_manager_definition:
  name: {scope: global, attributes: [workspace_id], second_creation: either}
  access: none

aws_prometheus_query_logging_configuration:
  name: {scope: global, attributes: [workspace_id], second_creation: either}
  access: none

aws_prometheus_resource_policy:
  name: {scope: global, attributes: [workspace_id], second_creation: overwrites}
  access: either
  constraints:
    - {id: open-policy, reason: made-public, each: policy_document.Statement, if: {Effect: Allow, Condition: unset, Principal: '*'},
      text: 'a statement of `policy_document` allows everybody, without a condition'}
    - {id: open-policy-aws, reason: made-public, each: policy_document.Statement, if: {Effect: Allow, Condition: unset, Principal.AWS: '*'},
      text: 'a statement of `policy_document` allows everybody, without a condition'}

aws_prometheus_rule_group_namespace:
  name: {scope: global, attributes: [workspace_id, name], second_creation: fails}
  access: none

aws_prometheus_scraper: {access: attributes}

aws_prometheus_workspace:
  access: none
  deletion:
    remains:
      - {data: unknown}

aws_prometheus_workspace_configuration:
  name: {scope: global, attributes: [workspace_id], second_creation: overwrites}
  access: none
