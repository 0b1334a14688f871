aws_apigatewayv2_api:
  results:
    id: "{generated}"
    arn: "arn:{partition}:apigateway:{region}::/apis/{id}"
    execution_arn: "arn:{partition}:execute-api:{region}:{account}:{id}"
  access: exposes
  access_rules:
    attributes: {body: exact, cors_configuration: exact, credentials_arn: exact, disable_execute_api_endpoint: closes, route_key: exact, target: exact}
  access_sentences:
    - {may_be: public, text: "Creates an API[, {name},] with an endpoint on the internet"}
  constraints:
    - {id: default-endpoint, reason: made-public, severity: medium, was: {disable_execute_api_endpoint: true}, if: {disable_execute_api_endpoint: false},
      text: 'its default endpoint opens, which bypasses the checks of a custom domain'}

aws_apigatewayv2_api_mapping:
  name: {scope: region, attributes: [domain_name, api_mapping_key], ignore_case: [domain_name], defaults: {api_mapping_key: ""}, second_creation: either}
  access: grant
  access_sentences:
    - {may_be: public, text: "Maps an API stage to a custom domain[, {domain_name}]"}
  harms:
    - {reason: service-disrupted, subject: "{} will send its traffic elsewhere", change: {loses: []}, paths: [.stage]}

aws_apigatewayv2_authorizer:
  access: either
  access_sentences:
    - {may_be: public, text: "Adds an API authorizer[~ ({authorizer_type})][~, for tokens from {jwt_configuration.issuer}]"}
  needs:
    - {id: function, if: {authorizer_credentials_arn: unset}, service: apigateway.amazonaws.com, to: authorizer_uri>aws_lambda_function.arn,
      type: aws_lambda_function, actions: [lambda:InvokeFunction], verb: invoke}

aws_apigatewayv2_deployment:
  access: none
  deletion: {disposable: true}
  routine_replacement: {of: revision, keeps: api_id}

aws_apigatewayv2_domain_name:
  name: {scope: region, attributes: [domain_name], ignore_case: [domain_name], second_creation: fails}
  access: exposes
  access_sentences:
    - {may_be: public, claim: api-domain, text: "Adds a custom domain for APIs[, {domain_name}]"}
  constraints:
    - {id: no-client-certificate, reason: made-public, was: {mutual_tls_authentication.truststore_uri: set},
      if: {mutual_tls_authentication.truststore_uri: unset}, text: 'without `mutual_tls_authentication`, callers need no client certificate'}
  refers:
    - {to: domain_name_configuration.certificate_arn, kinds: [certificate], same_region: true}

aws_apigatewayv2_integration:
  access: grant
  access_sentences:
    - {may_be: any, text: "Adds an API integration[~ ({integration_type})][ with {integration_uri}]"}
  harms:
    - {reason: service-disrupted, subject: "{} will send its traffic elsewhere", change: {loses: []}, paths: [.integration_uri]}
  needs:
    - {id: function, if: {credentials_arn: unset}, service: apigateway.amazonaws.com, to: integration_uri>aws_lambda_function.arn, type: aws_lambda_function,
      actions: [lambda:InvokeFunction], verb: invoke}

aws_apigatewayv2_integration_response: {access: none}

aws_apigatewayv2_model:
  name: {scope: region, attributes: [api_id, name], second_creation: fails}
  access: none

aws_apigatewayv2_route:
  name: {scope: region, attributes: [api_id, route_key], second_creation: fails}
  access: attributes
  access_rules: {attributes: {api_key_required: closes, authorization_scopes: exact, authorization_type: exact, authorizer_id: exact}}
  access_sentences:
    - {attribute: authorization_type, if: {authorization_type: [JWT, CUSTOM, AWS_IAM]}, may_be: public,
       text: "Adds an API route[ {route_key}] with authorization {authorization_type}"}
    - {attribute: authorizer_id, may_be: public, text: "Authorizes callers with {authorizer_id}"}
  harms:
    - {reason: service-disrupted, subject: "{} will send its traffic elsewhere", change: {loses: []}, paths: [.target]}
  is_entry_point: true

aws_apigatewayv2_route_response: {access: none}
aws_apigatewayv2_routing_rule: {access: grant, keeps_manual_approval: true}

aws_apigatewayv2_stage:
  name: {scope: region, attributes: [api_id, name], second_creation: fails}
  access: exposes
  access_sentences:
    - {may_be: public, text: "Publishes an API[ as stage {name}]"}
  constraints:
    - {id: log-format, if: {access_log_settings.format: {not: {matches: '(?i)requestId'}}}, text: "the `format` of the access log must have $context.requestId"}
  refers:
    - {to: access_log_settings.destination_arn, kinds: [log-group], needed: perhaps}

aws_apigatewayv2_vpc_link:
  access: grant
  access_sentences:
    - {may_be: public, claim: vpc-link, text: Lets APIs reach backends inside a VPC}
