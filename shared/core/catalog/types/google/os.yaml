google_os_config_os_policy_assignment: {access: either}
google_os_config_patch_deployment: {access: none}
google_os_config_v2_policy_orchestrator: {access: either}
google_os_config_v2_policy_orchestrator_for_folder: {access: either}
google_os_config_v2_policy_orchestrator_for_organization: {access: either}
google_os_login_ssh_public_key: {access: grant}
