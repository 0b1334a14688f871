azurerm_eventhub:
  access: attributes
  deletion:
    remains:
      - {data: unknown}

azurerm_eventhub_authorization_rule: {access: grant}
azurerm_eventhub_cluster: {access: none}
azurerm_eventhub_consumer_group: {access: none}

azurerm_eventhub_namespace:
  access: attributes
  constraints:
    - {id: denies-all, reason: access-lost, text: "no rule admits any network",
       if: {id: set, network_rulesets.ip_rule: unset, network_rulesets.virtual_network_rule: unset, network_rulesets.default_action: Deny}}

azurerm_eventhub_namespace_authorization_rule: {access: grant}
azurerm_eventhub_namespace_customer_managed_key: {access: none}
azurerm_eventhub_namespace_disaster_recovery_config: {access: none}
azurerm_eventhub_namespace_schema_group: {access: none}
