azurerm_mysql_flexible_database:
  access: none
  deletion:
    remains:
      - {data: unknown}

azurerm_mysql_flexible_server:
  access: attributes
  deletion:
    remains:
      - {data: unknown}

azurerm_mysql_flexible_server_active_directory_administrator: {access: grant}
azurerm_mysql_flexible_server_configuration: {access: none}
azurerm_mysql_flexible_server_firewall_rule: {access: grant}
