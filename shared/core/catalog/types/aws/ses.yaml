aws_ses_active_receipt_rule_set:
  name: {scope: region, attributes: [], second_creation: overwrites}
  access: none

aws_ses_configuration_set:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: attributes

aws_ses_domain_dkim:
  name: {scope: region, attributes: [domain], ignore_case: [domain], second_creation: overwrites}
  access: none

aws_ses_domain_identity:
  name: {scope: region, attributes: [domain], ignore_case: [domain], second_creation: overwrites}
  results: {arn: "arn:{partition}:ses:{region}:{account}:identity/{domain}"}
  access: none

aws_ses_domain_identity_verification: {access: none}

aws_ses_domain_mail_from:
  name: {scope: region, attributes: [domain], ignore_case: [domain], second_creation: overwrites}
  access: none

aws_ses_email_identity:
  name: {scope: region, attributes: [email], second_creation: overwrites}
  results: {arn: "arn:{partition}:ses:{region}:{account}:identity/{email}"}
  access: none

aws_ses_event_destination:
  name: {scope: region, attributes: [configuration_set_name, name], second_creation: fails}
  access: attributes

aws_ses_identity_notification_topic:
  name: {scope: region, attributes: [identity, notification_type], second_creation: overwrites}
  access: none

aws_ses_identity_policy:
  name: {scope: region, attributes: [identity, name], second_creation: overwrites}
  access: part
  access_rules: {targets: [identity, name], attributes: {policy: {document: nothing}}}
  # https://docs.aws.amazon.com/ses/latest/APIReference/API_PutIdentityPolicy.html
  policy_size: {attribute: policy, max: 4096, unit: bytes}

aws_ses_receipt_filter:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: either

aws_ses_receipt_rule:
  name: {scope: region, attributes: [rule_set_name, name], second_creation: fails}
  access: attributes
  harms:
    - {reason: monitoring-reduced, subject: Detection, severity: high, change: turned-off, paths: [.scan_enabled]}

aws_ses_receipt_rule_set:
  name: {scope: region, attributes: [rule_set_name], second_creation: fails}
  access: none

aws_ses_template:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: none
