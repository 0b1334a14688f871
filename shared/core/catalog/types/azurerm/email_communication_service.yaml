azurerm_email_communication_service: {access: none}
azurerm_email_communication_service_domain: {access: none}
azurerm_email_communication_service_domain_sender_username: {access: none}
