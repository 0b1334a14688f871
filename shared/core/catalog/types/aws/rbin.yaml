aws_rbin_rule:
  access: none
  harms:
    - {reason: safeguard-removed, subject: Backups, change: deleted}
