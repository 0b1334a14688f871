azurerm_ai_foundry: {access: attributes}
azurerm_ai_foundry_project: {access: attributes}

azurerm_ai_services:
  access: attributes
  constraints:
    - {id: denies-all, reason: access-lost, text: "no rule admits any network",
       if: {id: set, network_acls.ip_rules: unset, network_acls.virtual_network_rules: unset, network_acls.default_action: Deny}}
