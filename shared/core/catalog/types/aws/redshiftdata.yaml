aws_redshiftdata_statement: {access: either}
