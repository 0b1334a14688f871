azurerm_batch_account: {access: attributes}
azurerm_batch_application: {access: attributes}
azurerm_batch_certificate: {access: none}
azurerm_batch_job: {access: none}
azurerm_batch_pool: {access: attributes}
