azurerm_lb: {access: attributes}
azurerm_lb_backend_address_pool: {access: none}

azurerm_lb_backend_address_pool_address:
  access: grant
  harms:
    - {reason: service-stopped, subject: Load balancing, change: deleted}

azurerm_lb_nat_pool: {access: grant}
azurerm_lb_nat_rule: {access: grant}
azurerm_lb_outbound_rule: {access: grant}
azurerm_lb_probe: {access: none}
azurerm_lb_rule: {access: grant}
