google_artifact_registry_repository:
  access: attributes
  harms:
    - {reason: safeguard-removed, subject: Image retention, change: turned-off, paths: [.cleanup_policy_dry_run]}
  deletion:
    remains:
      - {data: unknown}

google_artifact_registry_repository_iam_binding: {access: grant}
google_artifact_registry_repository_iam_member: {access: grant}
google_artifact_registry_repository_iam_policy: {access: either}
