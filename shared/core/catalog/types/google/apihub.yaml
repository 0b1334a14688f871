google_apihub_api_hub_instance: {access: none}
google_apihub_curation: {access: none}
google_apihub_host_project_registration: {access: none}
google_apihub_plugin: {access: attributes}
google_apihub_plugin_instance: {access: attributes}
