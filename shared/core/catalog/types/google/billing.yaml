google_billing_account_iam_binding: {access: grant}
google_billing_account_iam_member: {access: grant}
google_billing_account_iam_policy: {access: either}

google_billing_budget:
  access: none
  harms:
    - {reason: monitoring-reduced, subject: Alerting, change: deleted}

google_billing_project_info:
  access: grant
  harms:
    - {reason: service-stopped, subject: Billing, change: emptied, paths: [.billing_account]}

google_billing_subaccount: {access: none}
