google_apphub_application: {access: none}
google_apphub_service: {access: none}
google_apphub_service_project_attachment: {access: grant}
google_apphub_workload: {access: none}
