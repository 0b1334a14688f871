aws_elastic_beanstalk_application:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: attributes

aws_elastic_beanstalk_application_version:
  name: {scope: region, attributes: [application, name], second_creation: fails}
  access: none

aws_elastic_beanstalk_configuration_template:
  name: {scope: region, attributes: [application, name], second_creation: fails}
  access: none

aws_elastic_beanstalk_environment:
  name: {scope: region, attributes: [application, name], second_creation: fails}
  access: exposes
