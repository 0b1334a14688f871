aws_appsync_api:
  access: exposes
  constraints:
    - {id: api-key, reason: made-public, severity: medium, was: {event_config.auth_provider.auth_type: {none: API_KEY}},
      if: {event_config.auth_provider.auth_type: API_KEY}, text: it accepts an API key from callers who have not signed in}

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
  constraints:
    - {id: public-endpoint, reason: made-public, severity: medium, was: {visibility: PRIVATE}, if: {visibility: GLOBAL},
      text: the API gets an endpoint on the internet}
    - {id: api-key, reason: made-public, severity: medium, was: {authentication_type: {not: API_KEY}}, if: {authentication_type: API_KEY},
      text: 'an API key is enough to call it, and callers no longer sign in'}
    - {id: additional-api-key, reason: made-public, severity: medium,
      was: {authentication_type: {not: API_KEY}, additional_authentication_provider.authentication_type: {none: API_KEY}},
      if: {additional_authentication_provider.authentication_type: API_KEY}, text: an API key is enough to call the fields that its schema marks for one}

aws_appsync_resolver:
  name: {scope: region, attributes: [api_id, type, field], second_creation: fails}
  access: exposes

aws_appsync_source_api_association: {access: grant}
aws_appsync_type: {access: none}
