google_organization_access_approval_settings: {access: either}
google_organization_iam_audit_config: {access: either}
google_organization_iam_binding: {access: grant}

google_organization_iam_custom_role:
  access: either
  access_sentences:
    - {may_be: any, claim: custom-role, text: "Defines a role[ with {permissions}]"}

google_organization_iam_member: {access: grant}
google_organization_iam_policy: {access: either}
google_organization_policy: {access: either}
