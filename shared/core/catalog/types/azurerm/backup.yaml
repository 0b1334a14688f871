azurerm_backup_container_storage_account: {access: grant}
azurerm_backup_policy_file_share: {access: none}
azurerm_backup_policy_vm: {access: none}
azurerm_backup_policy_vm_workload: {access: none}
azurerm_backup_protected_file_share: {access: none}

azurerm_backup_protected_vm:
  access: none
  harms:
    - {reason: safeguard-removed, subject: Backups, change: {down: [[Protected], [BackupsSuspended, ProtectionStopped]]}, paths: [.protection_state]}
