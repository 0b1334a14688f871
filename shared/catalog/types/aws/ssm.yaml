aws_ssm_activation: {access: grant}
aws_ssm_association: {access: either}

aws_ssm_default_patch_baseline:
  name: {scope: region, attributes: [operating_system], second_creation: overwrites}
  access: none

aws_ssm_document:
  name: {scope: region, attributes: [name], second_creation: fails}
  results: {arn: "arn:{partition}:ssm:{region}:{account}:document/{name}"}
  results_if: {document_type: Command}
  access: attributes
  access_rules: {attributes: {permissions: grant}}

aws_ssm_maintenance_window: {access: none}
aws_ssm_maintenance_window_target: {access: none}

aws_ssm_maintenance_window_task:
  access: attributes
  unset: [service_role_arn]

aws_ssm_parameter:
  name: {scope: region, attributes: [name], second_creation: fails, overwrites_if: {overwrite: true}}
  results: {id: "{name}", arn: "arn:{partition}:ssm:{region}:{account}:parameter/{/name}"}
  access: attributes
  unset: [insecure_value]
  harms:
    - {reason: safeguard-removed, subject: Encryption, change: {down: [[SecureString], [String, StringList]]}, paths: [.type]}
  deletion:
    remains:
      - {data: lost, text: its versions go with it}

aws_ssm_patch_baseline: {access: none}

aws_ssm_patch_group:
  name: {scope: region, attributes: [baseline_id, patch_group], second_creation: either}
  access: none

aws_ssm_resource_data_sync: {access: exposes}

aws_ssm_service_setting:
  name: {scope: region, attributes: [setting_id], second_creation: overwrites}
  access: either
