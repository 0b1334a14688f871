google_access_context_manager_access_level: {access: either}
google_access_context_manager_access_level_condition: {access: either}

google_access_context_manager_access_levels:
  access: either
  setting_of: {attribute: parent}
  harms:
    - {reason: access-lost, subject: "{} removes all access levels that it does not list", change: created}

google_access_context_manager_access_policy: {access: limits}
google_access_context_manager_access_policy_iam_binding: {access: grant}
google_access_context_manager_access_policy_iam_member: {access: grant}
google_access_context_manager_access_policy_iam_policy: {access: either}
google_access_context_manager_authorized_orgs_desc: {access: grant}
google_access_context_manager_egress_policy: {access: grant}
google_access_context_manager_gcp_user_access_binding: {access: grant}
google_access_context_manager_ingress_policy: {access: grant}
google_access_context_manager_service_perimeter: {access: limits}
google_access_context_manager_service_perimeter_dry_run_egress_policy: {access: limits}
google_access_context_manager_service_perimeter_dry_run_ingress_policy: {access: limits}
google_access_context_manager_service_perimeter_dry_run_resource: {access: limits}
google_access_context_manager_service_perimeter_egress_policy: {access: grant}
google_access_context_manager_service_perimeter_ingress_policy: {access: grant}
google_access_context_manager_service_perimeter_resource: {access: limits}

google_access_context_manager_service_perimeters:
  access: limits
  setting_of: {attribute: parent}
  harms:
    - {reason: safeguard-removed, subject: "{} removes all perimeters that it does not list", change: created}
