aws_ssoadmin_account_assignment:
  name: {scope: global, attributes: [permission_set_arn, principal_id, principal_type, target_id], second_creation: either}
  access: grant
  access_rules: {targets: [instance_arn, permission_set_arn, principal_id, principal_type, target_id, target_type]}

aws_ssoadmin_application: {access: grant}

aws_ssoadmin_application_access_scope:
  name: {scope: global, attributes: [application_arn, scope], second_creation: overwrites}
  access: grant

aws_ssoadmin_application_assignment:
  name: {scope: global, attributes: [application_arn, principal_id, principal_type], second_creation: either}
  access: grant

aws_ssoadmin_application_assignment_configuration:
  name: {scope: global, attributes: [application_arn], second_creation: overwrites}
  access: either

aws_ssoadmin_customer_managed_policy_attachment: {access: either}

aws_ssoadmin_customer_managed_policy_attachments_exclusive:
  name: {scope: global, attributes: [permission_set_arn], second_creation: overwrites}
  access: either
  keeps_manual_approval: true

aws_ssoadmin_instance_access_control_attributes:
  name: {scope: global, attributes: [instance_arn], second_creation: either}
  access: either

aws_ssoadmin_managed_policy_attachment:
  name: {scope: global, attributes: [permission_set_arn, managed_policy_arn], second_creation: either}
  access: either
  access_rules: {targets: [instance_arn, permission_set_arn, managed_policy_arn], harmless: [managed_policy_name]}

aws_ssoadmin_managed_policy_attachments_exclusive:
  name: {scope: global, attributes: [permission_set_arn], second_creation: overwrites}
  access: either
  keeps_manual_approval: true

aws_ssoadmin_permission_set:
  name: {scope: global, attributes: [instance_arn, name], second_creation: fails}
  access: grant

aws_ssoadmin_permission_set_inline_policy:
  name: {scope: global, attributes: [permission_set_arn], second_creation: overwrites}
  access: part
  access_rules: {targets: [instance_arn, permission_set_arn], attributes: {inline_policy: {document: nothing}}}
  # https://docs.aws.amazon.com/singlesignon/latest/APIReference/API_PutInlinePolicyToPermissionSet.html
  policy_size: {attribute: inline_policy, max: 32768, unit: characters}

aws_ssoadmin_permissions_boundary_attachment:
  name: {scope: global, attributes: [permission_set_arn], second_creation: either}
  access: limits
  access_rules: {targets: [instance_arn, permission_set_arn], attributes: {permissions_boundary: limit}}

aws_ssoadmin_trusted_token_issuer: {access: grant}
