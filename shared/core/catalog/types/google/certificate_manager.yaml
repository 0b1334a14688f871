google_certificate_manager_certificate: {access: none}
google_certificate_manager_certificate_issuance_config: {access: none}
google_certificate_manager_certificate_map: {access: none}
google_certificate_manager_certificate_map_entry: {access: none}
google_certificate_manager_dns_authorization: {access: none}
google_certificate_manager_trust_config: {access: grant}
