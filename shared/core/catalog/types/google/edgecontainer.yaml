google_edgecontainer_cluster: {access: attributes}
google_edgecontainer_node_pool: {access: none}
google_edgecontainer_vpn_connection: {access: grant}
