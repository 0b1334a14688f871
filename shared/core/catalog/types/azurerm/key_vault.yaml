azurerm_key_vault:
  access: attributes
  deletion:
    remains:
      - {data: unknown}
  constraints:
    - {id: denies-all, reason: access-lost, text: "no rule admits any network",
       if: {id: set, network_acls.ip_rules: unset, network_acls.virtual_network_subnet_ids: unset, network_acls.default_action: Deny}}
  harms:
    - {reason: access-lost, subject: "{} loses all its access policies", change: emptied,
       paths: [.access_policy]}
    - {reason: access-lost, subject: "{} ignores its access policies~, so only roles give access", change: turned-on,
       paths: [.rbac_authorization_enabled, .enable_rbac_authorization]}

azurerm_key_vault_access_policy:
  access: either
  access_sentences:
    - {may_be: any, text: "Gives a principal[, {object_id},] access to the vault[~; secrets: {secret_permissions}][~; keys: {key_permissions}]"}

azurerm_key_vault_certificate: {access: none}
azurerm_key_vault_certificate_contacts: {access: none}
azurerm_key_vault_certificate_issuer: {access: none}

azurerm_key_vault_key:
  access: attributes
  harms:
    - {reason: safeguard-removed, subject: Rotation, change: emptied, paths: [.rotation_policy]}
  deletion:
    remains:
      - {data: unknown}

azurerm_key_vault_managed_hardware_security_module: {access: attributes}
azurerm_key_vault_managed_hardware_security_module_key: {access: none}
azurerm_key_vault_managed_hardware_security_module_key_rotation_policy: {access: none}
azurerm_key_vault_managed_hardware_security_module_role_assignment: {access: grant}
azurerm_key_vault_managed_hardware_security_module_role_definition: {access: either}
azurerm_key_vault_managed_storage_account: {access: none}
azurerm_key_vault_managed_storage_account_sas_token_definition: {access: grant}

azurerm_key_vault_secret:
  access: none
  deletion:
    remains:
      - {data: unknown}
