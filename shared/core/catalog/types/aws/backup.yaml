aws_backup_framework:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: none

aws_backup_global_settings:
  name: {scope: account, attributes: [], second_creation: overwrites}
  access: either

aws_backup_logically_air_gapped_vault:
  name: {scope: region, attributes: [name], second_creation: either}
  access: none
  deletion:
    remains:
      - {data: unknown}

aws_backup_plan:
  access: attributes
  harms:
    - {reason: safeguard-removed, subject: Backups, wording: off-at-zero, change: sooner, unit: days, paths: [delete_after]}
    - {reason: safeguard-removed, subject: Backups, change: fewer, paths: [.rule, copy_action, schedule]}
    - {reason: safeguard-removed, subject: Backups, change: emptied, paths: [rule.schedule]}
    - {reason: safeguard-removed, subject: Backups, change: deleted}
  constraints:
    - {id: schedule, if: {rule.schedule: {all: [{fault: cron}, {matches: '^cron[^?]+$|^cron\((\S+ ){3}[^? ]+ \S+ \*\)'}]}},
      text: "`schedule` is no valid cron(), which has six fields, with ? for one of the two days"}
    - {id: cold-storage, each: rule.lifecycle, if: {cold_storage_after: {above: 0}, delete_after: {all: [{above: 0}, {any: [{below: 91},
      {not: {above: cold_storage_after}}]}]}}, text: "`delete_after` must be at least 90 days more than `cold_storage_after`"}
    - {id: continuous-retention, each: rule, if: {enable_continuous_backup: true, lifecycle.delete_after: {above: 35}},
      text: "a continuous backup takes a `delete_after` of at most 35 days"}
  sends: {what: copies of backups, to: [rule]}

aws_backup_region_settings:
  name: {scope: region, attributes: [], second_creation: overwrites}
  access: none

aws_backup_report_plan:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: none

aws_backup_restore_testing_plan:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: none

aws_backup_restore_testing_selection: {access: attributes}

aws_backup_selection:
  access: attributes
  harms:
    - {reason: safeguard-removed, subject: Backups, change: fewer, paths: [.resources, .selection_tag]}
    - {reason: safeguard-removed, subject: Backups, change: more, paths: [.not_resources]}
    - {reason: safeguard-removed, subject: Backups, change: deleted}
  needs:
    - {id: role, service: backup.amazonaws.com, to: iam_role_arn, type: aws_iam_role, actions: [sts:AssumeRole], verb: assume}

aws_backup_vault:
  name: {scope: region, attributes: [name], second_creation: either}
  results: {id: "{name}", arn: "arn:{partition}:backup:{region}:{account}:backup-vault:{name}"}
  access: none
  deletion:
    fails:
      - {because: contents, if: {force_destroy: unset}}
    remains:
      - {if: {force_destroy: true}, data: lost, text: its recovery points go with it}
      - {if: {force_destroy: unset}, data: recoverable, text: "its recovery points, because only an empty vault is deleted"}
  readings: [recovery_points]

aws_backup_vault_lock_configuration:
  name: {scope: region, attributes: [backup_vault_name], second_creation: either}
  access: limits
  harms:
    - {reason: safeguard-removed, subject: Retention, change: sooner, paths: [.max_retention_days]}

aws_backup_vault_notifications:
  name: {scope: region, attributes: [backup_vault_name], second_creation: overwrites}
  access: none
  harms:
    - {reason: monitoring-reduced, subject: Notifications, change: deleted}

aws_backup_vault_policy:
  name: {scope: region, attributes: [backup_vault_name], second_creation: overwrites}
  access: part
  access_rules: {targets: [backup_vault_name], attributes: {policy: {document: nothing}}, harmless: [backup_vault_arn]}
