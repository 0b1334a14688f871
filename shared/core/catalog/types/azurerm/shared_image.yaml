azurerm_shared_image: {access: attributes}
azurerm_shared_image_gallery: {access: attributes}
azurerm_shared_image_version: {access: none}
