aws_ce_anomaly_monitor: {access: none}
aws_ce_anomaly_subscription: {access: none}

aws_ce_cost_allocation_tag:
  name: {scope: account, attributes: [tag_key], second_creation: overwrites}
  access: none
  harms:
    - {change: ignored, paths: [.status]}

aws_ce_cost_category:
  name: {scope: account, attributes: [name], second_creation: fails}
  access: none
