aws_m2_application: {access: attributes}
aws_m2_deployment: {access: none}
aws_m2_environment: {access: attributes}
