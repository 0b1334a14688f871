aws_apprunner_auto_scaling_configuration_version: {access: none}
aws_apprunner_connection: {access: none}
aws_apprunner_custom_domain_association: {access: exposes}

aws_apprunner_default_auto_scaling_configuration_version:
  name: {scope: region, attributes: [], second_creation: overwrites}
  access: none

aws_apprunner_deployment: {access: none}
aws_apprunner_observability_configuration: {access: none}

aws_apprunner_service:
  name: {scope: region, attributes: [service_name], second_creation: fails}
  access: exposes

aws_apprunner_vpc_connector: {access: attributes}
aws_apprunner_vpc_ingress_connection: {access: grant}
