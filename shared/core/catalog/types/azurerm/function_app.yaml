azurerm_function_app: {access: exposes}
azurerm_function_app_active_slot: {access: none}
azurerm_function_app_connection: {access: exposes}
azurerm_function_app_flex_consumption: {access: exposes}
azurerm_function_app_function: {access: none}
azurerm_function_app_hybrid_connection: {access: grant}
azurerm_function_app_slot: {access: exposes}
