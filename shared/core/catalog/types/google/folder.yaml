google_folder: {access: none}
google_folder_access_approval_settings: {access: either}
google_folder_iam_audit_config: {access: either}
google_folder_iam_binding: {access: grant}
google_folder_iam_member: {access: grant}
google_folder_iam_policy: {access: either}
google_folder_organization_policy: {access: either}
