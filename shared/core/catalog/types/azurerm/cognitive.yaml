azurerm_cognitive_account:
  access: attributes
  constraints:
    - {id: denies-all, reason: access-lost, text: "no rule admits any network",
       if: {id: set, network_acls.ip_rules: unset, network_acls.virtual_network_rules: unset, network_acls.default_action: Deny}}

azurerm_cognitive_account_customer_managed_key: {access: none}
azurerm_cognitive_account_project: {access: attributes}
azurerm_cognitive_account_rai_blocklist: {access: none}
azurerm_cognitive_account_rai_policy: {access: attributes}
azurerm_cognitive_deployment: {access: none}
