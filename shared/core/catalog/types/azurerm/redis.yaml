azurerm_redis_cache:
  access: attributes
  deletion:
    remains:
      - {data: unknown}

azurerm_redis_cache_access_policy: {access: either}
azurerm_redis_cache_access_policy_assignment: {access: grant}
azurerm_redis_enterprise_cluster: {access: none}
azurerm_redis_enterprise_database: {access: none}
azurerm_redis_firewall_rule: {access: grant}
azurerm_redis_linked_server: {access: attributes}
