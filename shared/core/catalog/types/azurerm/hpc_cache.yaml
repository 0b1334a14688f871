azurerm_hpc_cache: {access: attributes}
azurerm_hpc_cache_access_policy: {access: either}
azurerm_hpc_cache_blob_nfs_target: {access: attributes}
azurerm_hpc_cache_blob_target: {access: attributes}
azurerm_hpc_cache_nfs_target: {access: attributes}
