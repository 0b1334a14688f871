aws_cloudcontrolapi_resource: {access: either}
