google_gke_backup_backup_channel: {access: none}

google_gke_backup_backup_plan:
  access: none
  harms:
    - {reason: safeguard-removed, subject: Backups, change: turned-on, paths: [.deactivated, backup_schedule.paused]}

google_gke_backup_backup_plan_iam_binding: {access: grant}
google_gke_backup_backup_plan_iam_member: {access: grant}
google_gke_backup_backup_plan_iam_policy: {access: either}
google_gke_backup_restore_channel: {access: none}
google_gke_backup_restore_plan: {access: attributes}
google_gke_backup_restore_plan_iam_binding: {access: grant}
google_gke_backup_restore_plan_iam_member: {access: grant}
google_gke_backup_restore_plan_iam_policy: {access: either}
google_gke_hub_feature: {access: attributes}
google_gke_hub_feature_iam_binding: {access: grant}
google_gke_hub_feature_iam_member: {access: grant}
google_gke_hub_feature_iam_policy: {access: either}
google_gke_hub_feature_membership: {access: either}
google_gke_hub_fleet: {access: attributes}
google_gke_hub_membership: {access: none}
google_gke_hub_membership_binding: {access: grant}
google_gke_hub_membership_iam_binding: {access: grant}
google_gke_hub_membership_iam_member: {access: grant}
google_gke_hub_membership_iam_policy: {access: either}
google_gke_hub_namespace: {access: none}
google_gke_hub_scope: {access: none}
google_gke_hub_scope_iam_binding: {access: grant}
google_gke_hub_scope_iam_member: {access: grant}
google_gke_hub_scope_iam_policy: {access: either}
google_gke_hub_scope_rbac_role_binding: {access: grant}
