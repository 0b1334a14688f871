azurerm_static_site: {access: exposes}
azurerm_static_site_custom_domain: {access: exposes}
azurerm_static_web_app: {access: exposes}
azurerm_static_web_app_custom_domain: {access: exposes}
azurerm_static_web_app_function_app_registration: {access: grant}
