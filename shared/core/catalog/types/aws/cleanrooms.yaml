aws_cleanrooms_collaboration: {access: grant}
aws_cleanrooms_configured_table: {access: grant}
aws_cleanrooms_membership: {access: grant}
