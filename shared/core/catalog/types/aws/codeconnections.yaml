aws_codeconnections_connection: {access: grant}
aws_codeconnections_host: {access: grant}
