aws_dlm_lifecycle_policy:
  access: attributes
  harms:
    - {reason: safeguard-removed, subject: Backups, change: turned-off, paths: [.state]}
    - {reason: safeguard-removed, subject: Backups, change: fewer, paths: [schedule, cross_region_copy_rule]}
    - {reason: safeguard-removed, subject: Backups, change: deleted}
