aws_iot_authorizer:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: either
  constraints:
    - {id: unsigned-tokens, reason: made-public, severity: medium, was: {signing_disabled: unset}, if: {signing_disabled: true},
      text: '`signing_disabled` lets anyone invoke the authorizer''s function without a signed token'}

aws_iot_billing_group:
  name: {scope: region, attributes: [name], second_creation: either}
  access: none

aws_iot_ca_certificate: {access: grant}
aws_iot_certificate: {access: grant}
aws_iot_domain_configuration: {access: exposes}

aws_iot_event_configurations:
  name: {scope: region, attributes: [], second_creation: overwrites}
  access: none

aws_iot_indexing_configuration:
  name: {scope: region, attributes: [], second_creation: overwrites}
  access: none

aws_iot_logging_options:
  name: {scope: region, attributes: [], second_creation: overwrites}
  access: attributes
  harms:
    - {reason: monitoring-reduced, subject: Logging, change: deleted}

aws_iot_policy:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: part
  access_rules: {targets: [name], attributes: {policy: {document: nothing}}, harmless: [default_version_id]}
  # https://docs.aws.amazon.com/iot/latest/apireference/API_CreatePolicy.html
  policy_size: {attribute: policy, max: 2048, unit: characters, is_quota: true}

aws_iot_policy_attachment:
  name: {scope: region, attributes: [policy, target], second_creation: overwrites}
  access: either
  access_rules: {targets: [policy, target]}

aws_iot_provisioning_template:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: grant

aws_iot_role_alias:
  name: {scope: region, attributes: [alias], second_creation: fails}
  access: grant

aws_iot_thing:
  name: {scope: region, attributes: [name], second_creation: either}
  access: none

aws_iot_thing_group:
  name: {scope: region, attributes: [name], second_creation: either}
  access: none

aws_iot_thing_group_membership:
  name: {scope: region, attributes: [thing_group_name, thing_name], second_creation: overwrites}
  access: grant

aws_iot_thing_principal_attachment:
  name: {scope: region, attributes: [thing, principal], second_creation: overwrites}
  access: grant

aws_iot_thing_type:
  name: {scope: region, attributes: [name], second_creation: either}
  access: none

aws_iot_topic_rule:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: attributes
  constraints:
    - {id: public-objects, reason: made-public, was: {s3.canned_acl: {none: [public-read, public-read-write, authenticated-read]}},
      if: {s3.canned_acl: [public-read, public-read-write, authenticated-read]}, text: '`canned_acl` makes the messages that it writes to S3 public'}
    - {id: public-error-objects, reason: made-public, was: {error_action.s3.canned_acl: {none: [public-read, public-read-write, authenticated-read]}},
      if: {error_action.s3.canned_acl: [public-read, public-read-write, authenticated-read]},
      text: '`canned_acl` makes the failed messages that it writes to S3 public'}

aws_iot_topic_rule_destination: {access: attributes}
