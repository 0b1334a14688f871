google_app_engine_application: {access: attributes}
google_app_engine_application_url_dispatch_rules: {access: none}
google_app_engine_domain_mapping: {access: grant}
google_app_engine_firewall_rule: {access: either}
google_app_engine_flexible_app_version: {access: exposes}
google_app_engine_service_network_settings: {access: either}
google_app_engine_service_split_traffic: {access: none}
google_app_engine_standard_app_version: {access: exposes}
