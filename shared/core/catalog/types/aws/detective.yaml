aws_detective_graph:
  name: {scope: region, attributes: [], second_creation: either}
  access: none
  harms:
    - {reason: monitoring-reduced, subject: Detection, severity: high, change: deleted}

aws_detective_invitation_accepter: {access: grant}

aws_detective_member:
  name: {scope: global, attributes: [graph_arn, account_id], second_creation: either}
  access: grant

aws_detective_organization_admin_account: {access: grant}

aws_detective_organization_configuration:
  name: {scope: global, attributes: [graph_arn], second_creation: overwrites}
  access: none
