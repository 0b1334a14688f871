aws_api_gateway_account:
  name: {scope: region, attributes: [], second_creation: overwrites}
  access: attributes
  harms:
    - {reason: monitoring-reduced, subject: Logging, change: emptied, paths: [.cloudwatch_role_arn]}

aws_api_gateway_api_key:
  access: grant
  access_sentences:
    - {may_be: other-account, text: "Creates an API key[, {name}]"}

aws_api_gateway_authorizer:
  access: either
  access_sentences:
    - {may_be: public, text: "Adds an API authorizer[~ ({type})]"}
  needs:
    - {id: function, if: {authorizer_credentials: unset}, service: apigateway.amazonaws.com, to: authorizer_uri>aws_lambda_function.arn,
      type: aws_lambda_function, actions: [lambda:InvokeFunction], verb: invoke}

aws_api_gateway_base_path_mapping:
  name:
    scope: region
    attributes: [domain_name, base_path, domain_name_id]
    ignore_case: [domain_name]
    defaults: {base_path: "", domain_name_id: ""}
    second_creation: either
  access: grant
  access_sentences:
    - {may_be: public, text: "Maps an API stage to a custom domain[, {domain_name}]"}
  harms:
    - {reason: service-disrupted, subject: "{} will send its traffic elsewhere", change: {loses: []}, paths: [.stage_name]}

aws_api_gateway_client_certificate: {access: none}

aws_api_gateway_deployment:
  access: none
  deletion: {disposable: true}
  routine_replacement: {of: revision, keeps: rest_api_id}

aws_api_gateway_documentation_part: {access: none, deletion: {disposable: true}}
aws_api_gateway_documentation_version: {access: none, deletion: {disposable: true}}

aws_api_gateway_domain_name:
  access: exposes
  access_sentences:
    - {may_be: public, claim: api-domain, text: "Adds a custom domain for APIs[, {domain_name}]"}
  constraints:
    - {id: certificate-region, if: {certificate_arn: {all: [{matches: '^arn:aws:acm:'}, {not: {matches: ':us-east-1:'}}]}, endpoint_configuration.types: EDGE},
      text: "an edge domain needs a `certificate_arn` in us-east-1"}
    - {id: public-endpoint, reason: made-public, was: {endpoint_configuration.types: PRIVATE}, if: {endpoint_configuration.types: [REGIONAL, EDGE]},
      text: it gets an endpoint on the internet}
    - {id: no-client-certificate, reason: made-public, was: {mutual_tls_authentication.truststore_uri: set},
      if: {mutual_tls_authentication.truststore_uri: unset}, text: 'without `mutual_tls_authentication`, callers need no client certificate'}
  refers:
    - {to: regional_certificate_arn, kinds: [certificate], same_region: true}
    - {to: certificate_arn, kinds: [certificate]}

aws_api_gateway_domain_name_access_association: {access: grant}

aws_api_gateway_gateway_response:
  name: {scope: region, attributes: [rest_api_id, response_type], second_creation: overwrites}
  access: none

aws_api_gateway_integration:
  name: {scope: region, attributes: [rest_api_id, resource_id, http_method], second_creation: overwrites}
  access: grant
  access_sentences:
    - {may_be: any, text: "Adds an API integration[ for {http_method}][~ ({type})][ with {uri}]"}
  harms:
    - {reason: service-disrupted, subject: "{} will send its traffic elsewhere", change: {loses: []}, paths: [.uri]}
  constraints:
    - {id: lambda-method, if: {type: AWS_PROXY, integration_http_method: [GET, PUT, DELETE, PATCH]}, severity: medium,
      text: "a function can only be called with the `integration_http_method` POST"}
    - {id: function-arn, if: {type: [AWS, AWS_PROXY], uri: {matches: '^arn:[^:]+:lambda:'}}, text: "`uri` takes the function's `invoke_arn`, not its ARN"}
  needs:
    - {id: function, if: {credentials: unset}, service: apigateway.amazonaws.com, to: uri>aws_lambda_function.arn, type: aws_lambda_function,
      actions: [lambda:InvokeFunction], verb: invoke}
  refers:
    - {to: http_method, kinds: [api-method], with: [resource_id]}

aws_api_gateway_integration_response:
  name: {scope: region, attributes: [rest_api_id, resource_id, http_method, status_code], second_creation: overwrites}
  access: none

aws_api_gateway_method:
  name: {scope: region, attributes: [rest_api_id, resource_id, http_method], second_creation: fails}
  access: attributes
  access_rules: {attributes: {api_key_required: closes, authorization: exact, authorization_scopes: exact, authorizer_id: exact}}
  access_sentences:
    - {attribute: authorization, if: {authorization: [COGNITO_USER_POOLS, CUSTOM, AWS_IAM]}, may_be: public,
       text: "Adds an API method[ {http_method}] with authorization {authorization}"}
    - {attribute: authorizer_id, may_be: public, text: "Authorizes callers with {authorizer_id}"}
  is_entry_point: true

aws_api_gateway_method_response:
  name: {scope: region, attributes: [rest_api_id, resource_id, http_method, status_code], second_creation: either}
  access: none
  refers:
    - {to: http_method, kinds: [api-method], with: [resource_id]}

aws_api_gateway_method_settings:
  name: {scope: region, attributes: [rest_api_id, stage_name, method_path], second_creation: overwrites}
  access: attributes

aws_api_gateway_model:
  name: {scope: region, attributes: [rest_api_id, name], second_creation: fails}
  access: none

aws_api_gateway_request_validator: {access: none}

aws_api_gateway_resource:
  name: {scope: region, attributes: [rest_api_id, parent_id, path_part], second_creation: fails}
  access: none

aws_api_gateway_rest_api:
  results:
    id: "{generated}"
    arn: "arn:{partition}:apigateway:{region}::/restapis/{id}"
    execution_arn: "arn:{partition}:execute-api:{region}:{account}:{id}"
  access: attributes
  access_rules: {attributes: {body: exact, policy: {document: default}}}
  constraints:
    - {id: public-endpoint, reason: made-public, was: {endpoint_configuration.types: PRIVATE}, if: {endpoint_configuration.types: [REGIONAL, EDGE]},
      text: it gets an endpoint on the internet}
    - {id: default-endpoint, reason: made-public, severity: medium, was: {disable_execute_api_endpoint: true},
      if: {endpoint_configuration.types: {none: PRIVATE}, disable_execute_api_endpoint: false},
      text: 'its default endpoint opens, which bypasses the checks of a custom domain'}

aws_api_gateway_rest_api_policy:
  name: {scope: region, attributes: [rest_api_id], second_creation: overwrites}
  access: part
  access_rules: {targets: [rest_api_id], attributes: {policy: {document: default}}}

aws_api_gateway_rest_api_put: {access: grant}

aws_api_gateway_stage:
  name: {scope: region, attributes: [rest_api_id, stage_name], second_creation: fails}
  access: exposes
  access_sentences:
    - {may_be: public, text: "Publishes an API[ as stage {stage_name}]"}
  constraints:
    - {id: log-format, if: {access_log_settings.format: {not: {matches: '(?i)requestId'}}}, text: "the `format` of the access log must have $context.requestId"}
  refers:
    - {to: access_log_settings.destination_arn, kinds: [log-group], needed: perhaps}

aws_api_gateway_usage_plan:
  access: grant
  access_sentences:
    - {may_be: other-account, text: Lets a usage plan's API keys call its stages}

aws_api_gateway_usage_plan_key:
  name: {scope: region, attributes: [usage_plan_id, key_id], second_creation: fails}
  access: grant
  access_sentences:
    - {may_be: other-account, text: Lets a usage plan's API keys call its stages}

aws_api_gateway_vpc_link:
  access: grant
  access_sentences:
    - {may_be: public, claim: vpc-link, text: Lets APIs reach backends inside a VPC}
