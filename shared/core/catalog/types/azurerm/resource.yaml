azurerm_resource_deployment_script_azure_cli: {access: either}
azurerm_resource_deployment_script_azure_power_shell: {access: either}

azurerm_resource_group:
  access: none
  deletion:
    remains:
      - {data: unknown}

azurerm_resource_group_cost_management_export: {access: none}
azurerm_resource_group_cost_management_view: {access: none}
azurerm_resource_group_policy_assignment: {access: limits}
azurerm_resource_group_policy_exemption: {access: either}
azurerm_resource_group_policy_remediation: {access: attributes}
azurerm_resource_group_template_deployment: {access: either}
azurerm_resource_management_private_link: {access: exposes}
azurerm_resource_management_private_link_association: {access: grant}
azurerm_resource_policy_assignment: {access: limits}
azurerm_resource_policy_exemption: {access: either}
azurerm_resource_policy_remediation: {access: attributes}
azurerm_resource_provider_feature_registration: {access: none}
azurerm_resource_provider_registration: {access: none}
