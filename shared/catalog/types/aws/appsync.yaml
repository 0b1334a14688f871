aws_appsync_api: {access: exposes}

aws_appsync_api_cache:
  name: {scope: region, attributes: [api_id], second_creation: either}
  access: none

aws_appsync_api_key: {access: grant}

aws_appsync_channel_namespace:
  name: {scope: region, attributes: [api_id, name], second_creation: fails}
  access: attributes

aws_appsync_datasource:
  name: {scope: region, attributes: [api_id, name], second_creation: fails}
  access: exposes

aws_appsync_domain_name: {access: exposes}
aws_appsync_domain_name_api_association: {access: grant}
aws_appsync_function: {access: none}

aws_appsync_graphql_api:
  access: attributes
  access_rules: {attributes: {authentication_type: exact}}

aws_appsync_resolver:
  name: {scope: region, attributes: [api_id, type, field], second_creation: fails}
  access: exposes

aws_appsync_source_api_association: {access: grant}
aws_appsync_type: {access: none}
