google_vmwareengine_cluster: {access: none}
google_vmwareengine_external_access_rule: {access: grant}
google_vmwareengine_external_address: {access: grant}
google_vmwareengine_network: {access: none}
google_vmwareengine_network_peering: {access: grant}
google_vmwareengine_network_policy: {access: either}
google_vmwareengine_private_cloud: {access: none}
google_vmwareengine_subnet: {access: none}
