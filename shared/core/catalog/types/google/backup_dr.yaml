google_backup_dr_backup_plan: {access: none}

google_backup_dr_backup_plan_association:
  access: none
  harms:
    - {reason: safeguard-removed, subject: Backups, change: deleted}

google_backup_dr_backup_vault: {access: attributes}
google_backup_dr_management_server: {access: attributes}
google_backup_dr_service_config: {access: none}
