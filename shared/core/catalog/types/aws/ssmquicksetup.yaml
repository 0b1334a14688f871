aws_ssmquicksetup_configuration_manager: {access: either}
