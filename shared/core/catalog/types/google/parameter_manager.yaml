google_parameter_manager_parameter: {access: none}
google_parameter_manager_parameter_version: {access: none}
google_parameter_manager_regional_parameter: {access: none}
google_parameter_manager_regional_parameter_version: {access: none}
