azurerm_container_app: {access: attributes}
azurerm_container_app_custom_domain: {access: exposes}
azurerm_container_app_environment: {access: attributes}
azurerm_container_app_environment_certificate: {access: none}
azurerm_container_app_environment_custom_domain: {access: exposes}
azurerm_container_app_environment_dapr_component: {access: none}
azurerm_container_app_environment_managed_certificate: {access: none}
azurerm_container_app_environment_storage: {access: attributes}
azurerm_container_app_job: {access: attributes}
azurerm_container_connected_registry: {access: none}
azurerm_container_group: {access: exposes}

azurerm_container_registry:
  access: attributes
  access_sentences:
    - {attribute: admin_enabled, if: {admin_enabled: true}, grade: administrative, may_be: any, text: Enables the admin user of <the registry>}
    - {attribute: anonymous_pull_enabled, if: {anonymous_pull_enabled: true}, grade: public, may_be: any, text: Anyone can pull images from <the registry>}
  deletion:
    remains:
      - {data: unknown}
  constraints:
    - {id: denies-all, reason: access-lost, text: "no rule admits any network",
       if: {id: set, network_rule_set.ip_rule: unset, network_rule_set.default_action: Deny}}

azurerm_container_registry_agent_pool: {access: none}
azurerm_container_registry_cache_rule: {access: none}
azurerm_container_registry_credential_set: {access: attributes}
azurerm_container_registry_scope_map: {access: grant}
azurerm_container_registry_task: {access: attributes}
azurerm_container_registry_task_schedule_run_now: {access: none}
azurerm_container_registry_token: {access: grant}
azurerm_container_registry_token_password: {access: grant}
azurerm_container_registry_webhook: {access: exposes}
