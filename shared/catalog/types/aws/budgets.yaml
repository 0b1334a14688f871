aws_budgets_budget:
  name: {scope: account, attributes: [name], second_creation: fails}
  access: none
  harms:
    - {reason: monitoring-reduced, subject: Alerting, change: deleted}

aws_budgets_budget_action: {access: either}
