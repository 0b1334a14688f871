google_integration_connectors_connection: {access: attributes}
google_integration_connectors_endpoint_attachment: {access: grant}
google_integration_connectors_managed_zone: {access: none}
