azurerm_subscription: {access: either}
azurerm_subscription_cost_management_export: {access: none}
azurerm_subscription_cost_management_view: {access: none}
azurerm_subscription_policy_assignment: {access: limits}
azurerm_subscription_policy_exemption: {access: either}
azurerm_subscription_policy_remediation: {access: attributes}
azurerm_subscription_template_deployment: {access: either}
