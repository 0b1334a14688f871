aws_budgets_budget:
  name: {scope: account, attributes: [name], second_creation: fails}
  access: none
  harms:
    - {reason: monitoring-reduced, subject: Alerting, change: deleted}
  constraints:
    - {id: daily-forecast, if: {time_unit: DAILY, notification.notification_type: FORECASTED}, text: "a daily budget takes no forecast `notification`"}

aws_budgets_budget_action: {access: either}
