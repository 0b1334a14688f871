azurerm_stack_hci_cluster: {access: none}
azurerm_stack_hci_deployment_setting: {access: attributes}
azurerm_stack_hci_extension: {access: none}
azurerm_stack_hci_logical_network: {access: none}
azurerm_stack_hci_marketplace_gallery_image: {access: none}
azurerm_stack_hci_network_interface: {access: none}
azurerm_stack_hci_storage_path: {access: none}
azurerm_stack_hci_virtual_hard_disk: {access: none}
