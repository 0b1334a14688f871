azurerm_nginx_api_key: {access: grant}
azurerm_nginx_certificate: {access: none}
azurerm_nginx_configuration: {access: none}
azurerm_nginx_deployment: {access: attributes}
