google_composer_environment: {access: exposes}
google_composer_user_workloads_config_map: {access: none}
google_composer_user_workloads_secret: {access: none}
