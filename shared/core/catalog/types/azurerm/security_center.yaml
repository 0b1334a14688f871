azurerm_security_center_assessment: {access: attributes}
azurerm_security_center_assessment_policy: {access: none}
azurerm_security_center_auto_provisioning: {access: none}
azurerm_security_center_automation: {access: none}
azurerm_security_center_contact: {access: attributes}
azurerm_security_center_server_vulnerability_assessment_virtual_machine: {access: none}
azurerm_security_center_server_vulnerability_assessments_setting: {access: none}
azurerm_security_center_setting: {access: none}
azurerm_security_center_storage_defender: {access: none}

azurerm_security_center_subscription_pricing:
  access: none
  harms:
    - {reason: safeguard-removed, subject: Threat protection, change: {down: [[Standard], [Free]]}, paths: [.tier]}
    - {reason: safeguard-removed, subject: Threat protection, change: deleted}

azurerm_security_center_workspace: {access: none}
