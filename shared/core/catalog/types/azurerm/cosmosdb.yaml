azurerm_cosmosdb_account:
  access: attributes
  harms:
    - {reason: safeguard-removed, subject: Backups, change: {down: [[Continuous], [Periodic]]}, paths: [backup.type]}
    - {reason: safeguard-removed, subject: Backups, change: {down: [[Continuous30Days], [Continuous7Days]]}, paths: [backup.tier]}
  deletion:
    remains:
      - {data: unknown}

azurerm_cosmosdb_cassandra_cluster: {access: attributes}
azurerm_cosmosdb_cassandra_datacenter: {access: none}
azurerm_cosmosdb_cassandra_keyspace: {access: none}
azurerm_cosmosdb_cassandra_table: {access: none}
azurerm_cosmosdb_gremlin_database: {access: none}
azurerm_cosmosdb_gremlin_graph: {access: none}
azurerm_cosmosdb_mongo_collection: {access: none}
azurerm_cosmosdb_mongo_database: {access: none}
azurerm_cosmosdb_mongo_role_definition: {access: grant}
azurerm_cosmosdb_mongo_user_definition: {access: grant}
azurerm_cosmosdb_postgresql_cluster: {access: attributes}
azurerm_cosmosdb_postgresql_coordinator_configuration: {access: none}
azurerm_cosmosdb_postgresql_firewall_rule: {access: grant}
azurerm_cosmosdb_postgresql_node_configuration: {access: none}
azurerm_cosmosdb_postgresql_role: {access: grant}

azurerm_cosmosdb_sql_container:
  access: none
  deletion:
    remains:
      - {data: unknown}

azurerm_cosmosdb_sql_database:
  access: none
  deletion:
    remains:
      - {data: unknown}

azurerm_cosmosdb_sql_dedicated_gateway: {access: none}
azurerm_cosmosdb_sql_function: {access: none}
azurerm_cosmosdb_sql_role_assignment: {access: grant}
azurerm_cosmosdb_sql_role_definition: {access: grant}
azurerm_cosmosdb_sql_stored_procedure: {access: none}
azurerm_cosmosdb_sql_trigger: {access: none}
azurerm_cosmosdb_table: {access: none}
