aws_securityhub_account:
  name: {scope: region, attributes: [], second_creation: either}
  access: none

aws_securityhub_account_v2:
  name: {scope: region, attributes: [], second_creation: either}
  access: none
  keeps_manual_approval: true

aws_securityhub_action_target:
  name: {scope: region, attributes: [identifier], second_creation: either}
  access: none

aws_securityhub_aggregator_v2: {access: none, keeps_manual_approval: true}
aws_securityhub_automation_rule: {access: none}
aws_securityhub_automation_rule_v2: {access: none, keeps_manual_approval: true}
aws_securityhub_configuration_policy: {access: attributes}

aws_securityhub_configuration_policy_association:
  name: {scope: region, attributes: [target_id], second_creation: overwrites}
  access: attributes

aws_securityhub_connector_v2: {access: grant, keeps_manual_approval: true}

aws_securityhub_finding_aggregator:
  name: {scope: region, attributes: [], second_creation: either}
  access: none

aws_securityhub_insight: {access: attributes}
aws_securityhub_invite_accepter: {access: grant}

aws_securityhub_member:
  name: {scope: region, attributes: [account_id], second_creation: either}
  access: none

aws_securityhub_organization_admin_account:
  name: {scope: region, attributes: [admin_account_id], second_creation: either}
  access: grant

aws_securityhub_organization_configuration:
  name: {scope: region, attributes: [], second_creation: overwrites}
  access: none

aws_securityhub_product_subscription:
  name: {scope: region, attributes: [product_arn], second_creation: either}
  access: none

aws_securityhub_standards_control:
  name: {scope: global, attributes: [standards_control_arn], second_creation: overwrites}
  access: none
  setting_of: {attribute: region}

aws_securityhub_standards_control_association:
  name: {scope: region, attributes: [standards_arn, security_control_id], second_creation: overwrites}
  access: none
  setting_of: {attribute: region}

aws_securityhub_standards_subscription:
  name: {scope: region, attributes: [standards_arn], second_creation: either}
  access: none
