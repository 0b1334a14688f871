azurerm_elastic_cloud_elasticsearch: {access: none}
azurerm_elastic_san: {access: none}
azurerm_elastic_san_volume: {access: none}
azurerm_elastic_san_volume_group: {access: attributes}
