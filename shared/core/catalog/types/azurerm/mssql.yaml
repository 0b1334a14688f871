azurerm_mssql_database:
  access: attributes
  deletion:
    remains:
      - {data: unknown}

azurerm_mssql_database_extended_auditing_policy: {access: attributes}
azurerm_mssql_database_vulnerability_assessment_rule_baseline: {access: none}
azurerm_mssql_elasticpool: {access: none}
azurerm_mssql_failover_group: {access: none}
azurerm_mssql_firewall_rule: {access: grant}
azurerm_mssql_job: {access: none}
azurerm_mssql_job_agent: {access: attributes}
azurerm_mssql_job_credential: {access: grant}
azurerm_mssql_job_schedule: {access: none}
azurerm_mssql_job_step: {access: none}
azurerm_mssql_job_target_group: {access: none}
azurerm_mssql_managed_database: {access: none}

azurerm_mssql_managed_instance:
  access: attributes
  deletion:
    remains:
      - {data: unknown}

azurerm_mssql_managed_instance_active_directory_administrator: {access: grant}
azurerm_mssql_managed_instance_failover_group: {access: none}
azurerm_mssql_managed_instance_security_alert_policy: {access: attributes}
azurerm_mssql_managed_instance_start_stop_schedule: {access: none}
azurerm_mssql_managed_instance_transparent_data_encryption: {access: none}
azurerm_mssql_managed_instance_vulnerability_assessment: {access: attributes}
azurerm_mssql_outbound_firewall_rule: {access: either}

azurerm_mssql_server:
  access: attributes
  deletion:
    remains:
      - {data: unknown}

azurerm_mssql_server_dns_alias: {access: none}
azurerm_mssql_server_extended_auditing_policy: {access: attributes}
azurerm_mssql_server_microsoft_support_auditing_policy: {access: attributes}
azurerm_mssql_server_security_alert_policy: {access: attributes}
azurerm_mssql_server_transparent_data_encryption: {access: none}
azurerm_mssql_server_vulnerability_assessment: {access: attributes}
azurerm_mssql_virtual_machine: {access: attributes}
azurerm_mssql_virtual_machine_availability_group_listener: {access: attributes}
azurerm_mssql_virtual_machine_group: {access: attributes}
azurerm_mssql_virtual_network_rule: {access: grant}
