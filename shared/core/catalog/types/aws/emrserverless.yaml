aws_emrserverless_application: {access: attributes}
