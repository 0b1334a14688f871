aws_codedeploy_app:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: none

aws_codedeploy_deployment_config:
  name: {scope: region, attributes: [deployment_config_name], second_creation: fails}
  access: none

aws_codedeploy_deployment_group:
  name: {scope: region, attributes: [app_name, deployment_group_name], second_creation: fails}
  access: attributes
