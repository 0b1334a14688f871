aws_codestarconnections_connection: {access: grant}
aws_codestarconnections_host: {access: grant}
