aws_dlm_lifecycle_policy:
  access: attributes
  harms:
    - {reason: safeguard-removed, subject: Backups, change: turned-off, paths: [.state]}
    - {reason: safeguard-removed, subject: Backups, change: fewer, paths: [schedule, cross_region_copy_rule]}
    - {reason: safeguard-removed, subject: Backups, change: deleted}
  constraints:
    - {id: schedule, if: {policy_details.schedule.create_rule.cron_expression: {all: [{fault: cron},
      {matches: '^cron[^?]+$|^cron\((\S+ ){3}[^? ]+ \S+ \*\)'}]}}, text: "`cron_expression` is no valid cron()"}
  sends: {what: snapshots, to: [policy_details]}
