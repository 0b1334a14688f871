azurerm_kubernetes_cluster:
  access: exposes
  access_sentences:
    - {attribute: role_based_access_control_enabled, if: {role_based_access_control_enabled: false}, grade: administrative, may_be: any,
       text: Every user of <the cluster> becomes an administrator}
    - {attribute: private_cluster_enabled, if: {private_cluster_enabled: false}, may_be: any, text: The API of <the cluster> gets a public address}
  harms:
    - {reason: safeguard-removed, subject: Entra-only authentication, change: turned-off, paths: [.local_account_disabled]}
    - {reason: safeguard-removed, subject: Threat protection, change: emptied, paths: [.microsoft_defender]}

azurerm_kubernetes_cluster_deployment_safeguard: {access: limits}
azurerm_kubernetes_cluster_extension: {access: none}
azurerm_kubernetes_cluster_node_pool: {access: attributes}
azurerm_kubernetes_cluster_trusted_access_role_binding: {access: grant}
azurerm_kubernetes_fleet_manager: {access: none}
azurerm_kubernetes_fleet_member: {access: none}
azurerm_kubernetes_fleet_update_run: {access: none}
azurerm_kubernetes_fleet_update_strategy: {access: none}
azurerm_kubernetes_flux_configuration: {access: either}
