azurerm_vmware_cluster: {access: none}
azurerm_vmware_express_route_authorization: {access: grant}
azurerm_vmware_netapp_volume_attachment: {access: grant}
azurerm_vmware_private_cloud: {access: none}
