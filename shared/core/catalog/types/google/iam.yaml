google_iam_access_boundary_policy: {access: limits}

google_iam_deny_policy:
  access: limits
  constraints:
    - {id: denies-all, each: rules.deny_rule, reason: access-lost, text: "a rule applies to everybody",
       if: {exception_principals: unset, denial_condition: unset, denied_principals: "principalSet://goog/public:all"}}

google_iam_folders_policy_binding: {access: limits}
google_iam_oauth_client: {access: grant}
google_iam_oauth_client_credential: {access: grant}
google_iam_organizations_policy_binding: {access: limits}
google_iam_principal_access_boundary_policy: {access: limits}
google_iam_projects_policy_binding: {access: limits}
google_iam_workforce_pool: {access: either}
google_iam_workforce_pool_iam_binding: {access: grant}
google_iam_workforce_pool_iam_member: {access: grant}
google_iam_workforce_pool_iam_policy: {access: either}
google_iam_workforce_pool_provider: {access: grant}
google_iam_workforce_pool_provider_key: {access: grant}
google_iam_workload_identity_pool: {access: either}
google_iam_workload_identity_pool_provider: {access: grant}
