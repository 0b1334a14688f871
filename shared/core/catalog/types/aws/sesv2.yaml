aws_sesv2_account_suppression_attributes:
  name: {scope: region, attributes: [], second_creation: overwrites}
  access: none

aws_sesv2_account_vdm_attributes:
  name: {scope: region, attributes: [], second_creation: overwrites}
  access: attributes

aws_sesv2_configuration_set:
  name: {scope: region, attributes: [configuration_set_name], second_creation: fails}
  access: attributes

aws_sesv2_configuration_set_event_destination:
  name: {scope: region, attributes: [configuration_set_name, event_destination_name], second_creation: fails}
  access: attributes

aws_sesv2_contact_list:
  access: none
  deletion:
    remains:
      - {data: unknown}

aws_sesv2_dedicated_ip_assignment: {access: none}

aws_sesv2_dedicated_ip_pool:
  name: {scope: region, attributes: [pool_name], second_creation: fails}
  access: none

aws_sesv2_email_identity:
  name: {scope: region, attributes: [email_identity], second_creation: fails}
  results: {arn: "arn:{partition}:ses:{region}:{account}:identity/{email_identity}"}
  access: none

aws_sesv2_email_identity_feedback_attributes:
  name: {scope: region, attributes: [email_identity], second_creation: overwrites}
  access: none

aws_sesv2_email_identity_mail_from_attributes:
  name: {scope: region, attributes: [email_identity], second_creation: overwrites}
  access: none

aws_sesv2_email_identity_policy:
  name: {scope: region, attributes: [email_identity, policy_name], second_creation: fails}
  access: part
  access_rules: {targets: [email_identity, policy_name], attributes: {policy: {document: nothing}}}

aws_sesv2_tenant: {access: none, keeps_manual_approval: true}
aws_sesv2_tenant_resource_association: {access: grant, keeps_manual_approval: true}
