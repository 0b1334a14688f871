azurerm_digital_twins_endpoint_eventgrid: {access: attributes}
azurerm_digital_twins_endpoint_eventhub: {access: none}
azurerm_digital_twins_endpoint_servicebus: {access: none}
azurerm_digital_twins_instance: {access: attributes}
azurerm_digital_twins_time_series_database_connection: {access: none}
