aws_applicationinsights_application: {access: none}
