aws_appconfig_application:
  results: {id: "{generated}", arn: "arn:{partition}:appconfig:{region}:{account}:application/{id}"}
  access: none
aws_appconfig_configuration_profile: {access: attributes}
aws_appconfig_deployment: {access: none}
aws_appconfig_deployment_strategy: {access: none}
aws_appconfig_environment: {access: attributes}
aws_appconfig_extension: {access: attributes}
aws_appconfig_extension_association: {access: none}
aws_appconfig_hosted_configuration_version: {access: none}
