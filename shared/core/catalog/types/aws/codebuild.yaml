aws_codebuild_fleet:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: attributes

aws_codebuild_project:
  name: {scope: region, attributes: [name], second_creation: fails}
  results: {arn: "arn:{partition}:codebuild:{region}:{account}:project/{name}", id: "{arn}"}
  access: attributes
  unset: [public_project_alias]
  constraints:
    - {id: public-builds, reason: made-public, was: {project_visibility: {none: PUBLIC_READ}}, if: {project_visibility: PUBLIC_READ},
      text: 'anyone can read its build logs, artifacts and environment variables'}
  needs:
    - {id: role, service: codebuild.amazonaws.com, to: service_role, type: aws_iam_role, actions: [sts:AssumeRole], verb: assume}
    - {id: parameter, each: environment.environment_variable, if: {type: PARAMETER_STORE}, role: .service_role, to: value, type: aws_ssm_parameter,
      by_name: true, actions: [ssm:GetParameters], verb: read}
    - {id: secret, each: environment.environment_variable, if: {type: SECRETS_MANAGER}, role: .service_role, to: value, type: aws_secretsmanager_secret,
      actions: [secretsmanager:GetSecretValue], verb: read}
  refers:
    - {to: service_role, kinds: [role]}
    - {to: environment.image, kinds: [image-tag, image-digest], needed: to-run}
    - {to: vpc_config.vpc_id, kinds: [vpc]}
    - {to: vpc_config.subnets, kinds: [subnet]}
    - {to: vpc_config.security_group_ids, kinds: [security-group]}

aws_codebuild_report_group:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: none
  deletion:
    fails:
      - {because: contents, if: {delete_reports: unset}}
    remains:
      - {if: {delete_reports: true}, data: lost, text: its reports go with it}
      - {if: {delete_reports: unset}, data: recoverable, text: "its reports, because only an empty group is deleted"}

aws_codebuild_resource_policy:
  name: {scope: global, attributes: [resource_arn], second_creation: overwrites}
  access: part
  access_rules: {targets: [resource_arn], attributes: {policy: {document: nothing}}}

aws_codebuild_source_credential:
  name: {scope: region, attributes: [server_type], second_creation: overwrites}
  access: grant

aws_codebuild_webhook:
  name: {scope: region, attributes: [project_name], second_creation: fails}
  access: grant
