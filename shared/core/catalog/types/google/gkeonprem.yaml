google_gkeonprem_bare_metal_admin_cluster: {access: attributes}
google_gkeonprem_bare_metal_cluster: {access: attributes}
google_gkeonprem_bare_metal_node_pool: {access: none}
google_gkeonprem_vmware_admin_cluster: {access: attributes}
google_gkeonprem_vmware_cluster: {access: attributes}
google_gkeonprem_vmware_node_pool: {access: none}
