aws_fis_experiment_template: {access: attributes}
aws_fis_target_account_configuration: {access: grant}
