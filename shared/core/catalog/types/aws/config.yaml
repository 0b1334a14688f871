aws_config_aggregate_authorization: {access: grant}

aws_config_config_rule:
  name: {scope: region, attributes: [name], second_creation: overwrites}
  access: attributes

aws_config_configuration_aggregator:
  name: {scope: region, attributes: [name], second_creation: overwrites}
  access: attributes

aws_config_configuration_recorder:
  name: {scope: region, attributes: [name], defaults: {name: default}, second_creation: overwrites}
  access: attributes

aws_config_configuration_recorder_status:
  name: {scope: region, attributes: [name], second_creation: overwrites}
  access: none

aws_config_conformance_pack:
  name: {scope: region, attributes: [name], second_creation: overwrites}
  access: none

aws_config_delivery_channel:
  name: {scope: region, attributes: [name], defaults: {name: default}, second_creation: overwrites}
  access: none
  harms:
    - {reason: monitoring-reduced, subject: Audit logging, severity: high, change: deleted}

aws_config_organization_conformance_pack:
  name: {scope: region, attributes: [name], second_creation: overwrites}
  access: none

aws_config_organization_custom_policy_rule:
  name: {scope: region, attributes: [name], second_creation: overwrites}
  access: attributes

aws_config_organization_custom_rule:
  name: {scope: region, attributes: [name], second_creation: overwrites}
  access: none

aws_config_organization_managed_rule:
  name: {scope: region, attributes: [name], second_creation: overwrites}
  access: none

aws_config_remediation_configuration:
  name: {scope: region, attributes: [config_rule_name], second_creation: overwrites}
  access: either

aws_config_retention_configuration:
  name: {scope: region, attributes: [], second_creation: overwrites}
  access: none
