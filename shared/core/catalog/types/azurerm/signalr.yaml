azurerm_signalr_service: {access: exposes}
azurerm_signalr_service_custom_certificate: {access: none}
azurerm_signalr_service_custom_domain: {access: exposes}
azurerm_signalr_service_network_acl: {access: either}
azurerm_signalr_shared_private_link_resource: {access: grant}
