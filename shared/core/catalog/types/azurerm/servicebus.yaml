azurerm_servicebus_namespace:
  access: attributes
  constraints:
    - {id: denies-all, reason: access-lost, text: "no rule admits any network",
       if: {id: set, network_rule_set.ip_rules: unset, network_rule_set.network_rules: unset, network_rule_set.default_action: Deny}}

azurerm_servicebus_namespace_authorization_rule: {access: grant}
azurerm_servicebus_namespace_customer_managed_key: {access: none}
azurerm_servicebus_namespace_disaster_recovery_config: {access: attributes}

azurerm_servicebus_queue:
  access: none
  deletion:
    remains:
      - {data: unknown}

azurerm_servicebus_queue_authorization_rule: {access: grant}
azurerm_servicebus_subscription: {access: none}
azurerm_servicebus_subscription_rule: {access: none}
azurerm_servicebus_topic: {access: none}
azurerm_servicebus_topic_authorization_rule: {access: grant}
