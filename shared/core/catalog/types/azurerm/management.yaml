azurerm_management_group: {access: either}
azurerm_management_group_policy_assignment: {access: limits}
azurerm_management_group_policy_exemption: {access: either}
azurerm_management_group_policy_remediation: {access: attributes}
azurerm_management_group_policy_set_definition: {access: limits}
azurerm_management_group_subscription_association: {access: either}
azurerm_management_group_template_deployment: {access: either}

azurerm_management_lock:
  access: limits
  harms:
    - {reason: safeguard-removed, subject: Deletion protection, change: {down: [[ReadOnly], [CanNotDelete]]}, paths: [.lock_level]}
    - {reason: safeguard-removed, subject: Deletion protection, change: deleted}
