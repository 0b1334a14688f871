aws_lambda_alias:
  name: {scope: region, attributes: [function_name, name], second_creation: fails}
  access: none

aws_lambda_capacity_provider:
  name: {scope: region, attributes: [name], second_creation: either}
  access: attributes

aws_lambda_code_signing_config: {access: either}
aws_lambda_event_source_mapping: {access: attributes}

aws_lambda_function:
  name: {scope: region, attributes: [function_name], second_creation: fails}
  results:
    id: "{function_name}"
    arn: "arn:{partition}:lambda:{region}:{account}:function:{function_name}"
    invoke_arn: "arn:{partition}:apigateway:{region}:lambda:path/2015-03-31/functions/{arn}/invocations"
  access: attributes
  access_sentences:
    - {attribute: role, may_be: administrative, text: "<The function> runs as role {role}"}
    - {attribute: vpc_config, grade: further-actions, text: "<The function> joins security group {vpc_config.security_group_ids}"}
  harms:
    - {reason: service-stopped, subject: Memory, change: {falls: 10}, paths: [.memory_size]}
    - {reason: service-stopped, subject: The timeout, change: {falls: 10}, paths: [.timeout]}
    - {reason: service-stopped, subject: Connection to the VPC, change: emptied, paths: [.vpc_config, vpc_config.subnet_ids]}
  deletion: {skipped_by: skip_destroy}

aws_lambda_function_event_invoke_config:
  name: {scope: region, attributes: [function_name, qualifier], defaults: {qualifier: ""}, second_creation: overwrites}
  access: none

aws_lambda_function_recursion_config:
  name: {scope: region, attributes: [function_name], second_creation: overwrites}
  access: none

aws_lambda_function_url:
  name: {scope: region, attributes: [function_name, qualifier], defaults: {qualifier: ""}, second_creation: fails}
  access: object
  access_rules:
    targets: [function_name, qualifier]
    attributes: {authorization_type: {closed: [AWS_IAM]}, cors: exact}
    harmless: [function_arn, function_url, invoke_mode, url_id]
  access_sentences:
    - {attribute: authorization_type, if: {authorization_type: NONE}, grade: public, text: Anyone can call <the resource> without authentication}

aws_lambda_invocation:
  access: none
  deletion: {disposable: true}

aws_lambda_layer_version:
  results: {layer_arn: "arn:{partition}:lambda:{region}:{account}:layer:{layer_name}", version: "{generated}", arn: "{layer_arn}:{version}"}
  access: none
  deletion: {skipped_by: skip_destroy, disposable: true}

aws_lambda_layer_version_permission:
  name: {scope: region, attributes: [layer_name, version_number, statement_id], second_creation: fails}
  access: grant
  access_rules:
    targets: [layer_name, organization_id, principal, version_number]
    attributes: {action: exact}
    harmless: [policy, revision_id, skip_destroy, statement_id]
  deletion: {skipped_by: skip_destroy}

aws_lambda_permission:
  name: {scope: region, attributes: [function_name, statement_id, qualifier], defaults: {qualifier: ""}, second_creation: fails}
  access: grant
  access_rules: {shape: lambda-permission, targets: [function_name, qualifier], harmless: [statement_id, statement_id_prefix]}

aws_lambda_provisioned_concurrency_config:
  name: {scope: region, attributes: [function_name, qualifier], second_creation: overwrites}
  access: none
  deletion: {skipped_by: skip_destroy}

aws_lambda_runtime_management_config:
  name: {scope: region, attributes: [function_name, qualifier], defaults: {qualifier: ""}, second_creation: overwrites}
  access: none
