azurerm_postgresql_active_directory_administrator: {access: grant}
azurerm_postgresql_configuration: {access: none}
azurerm_postgresql_database: {access: none}
azurerm_postgresql_firewall_rule: {access: grant}

azurerm_postgresql_flexible_server:
  access: attributes
  deletion:
    remains:
      - {data: unknown}

azurerm_postgresql_flexible_server_active_directory_administrator: {access: grant}
azurerm_postgresql_flexible_server_backup: {access: none}
azurerm_postgresql_flexible_server_configuration: {access: none}

azurerm_postgresql_flexible_server_database:
  access: none
  deletion:
    remains:
      - {data: unknown}

azurerm_postgresql_flexible_server_firewall_rule: {access: grant}
azurerm_postgresql_flexible_server_virtual_endpoint: {access: none}
azurerm_postgresql_server: {access: attributes}
azurerm_postgresql_server_key: {access: none}
azurerm_postgresql_virtual_network_rule: {access: grant}
