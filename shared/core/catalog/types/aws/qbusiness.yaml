aws_qbusiness_application: {access: attributes}
