google_project:
  access: none
  harms:
    - {reason: service-stopped, subject: Billing, change: emptied, paths: [.billing_account]}
  deletion:
    remains:
      - {data: unknown}

google_project_access_approval_settings: {access: either}
google_project_default_service_accounts: {access: either}
google_project_iam_audit_config: {access: either}
google_project_iam_binding: {access: grant}

google_project_iam_custom_role:
  access: either
  access_sentences:
    - {may_be: any, claim: custom-role, text: "Defines a role[ with {permissions}]"}

google_project_iam_member: {access: grant}
google_project_iam_member_remove: {access: either}
google_project_iam_policy: {access: either}
google_project_organization_policy: {access: either}

google_project_service:
  access: none
  harms:
    - {reason: service-stopped, subject: Service, change: deleted}

google_project_usage_export_bucket: {access: none}
