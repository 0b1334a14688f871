aws_drs_replication_configuration_template: {access: attributes}
