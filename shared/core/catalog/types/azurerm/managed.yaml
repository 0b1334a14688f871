azurerm_managed_application: {access: exposes}
azurerm_managed_application_definition: {access: either}
azurerm_managed_devops_pool: {access: attributes}

azurerm_managed_disk:
  access: attributes
  deletion:
    remains:
      - {data: unknown}

azurerm_managed_disk_sas_token: {access: grant}
azurerm_managed_lustre_file_system: {access: attributes}
azurerm_managed_redis: {access: attributes}
azurerm_managed_redis_access_policy_assignment: {access: grant}
azurerm_managed_redis_geo_replication: {access: none}
