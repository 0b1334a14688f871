aws_fms_admin_account: {access: grant}
aws_fms_policy: {access: either}
aws_fms_resource_set: {access: none}
