google_secret_manager_regional_secret: {access: none}
google_secret_manager_regional_secret_iam_binding: {access: grant}
google_secret_manager_regional_secret_iam_member: {access: grant}
google_secret_manager_regional_secret_iam_policy: {access: either}
google_secret_manager_regional_secret_version: {access: none}

google_secret_manager_secret:
  access: none
  harms:
    - {reason: safeguard-removed, subject: Rotation, change: emptied, paths: [.rotation]}
  deletion:
    remains:
      - {data: unknown}

google_secret_manager_secret_iam_binding: {access: grant}
google_secret_manager_secret_iam_member: {access: grant}
google_secret_manager_secret_iam_policy: {access: either}
google_secret_manager_secret_version: {access: none}
