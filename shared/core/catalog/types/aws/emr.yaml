aws_emr_block_public_access_configuration:
  name: {scope: region, attributes: [], second_creation: overwrites}
  access: limits
  access_rules: {attributes: {block_public_security_group_rules: closes, permitted_public_security_group_rule_range: exact}}

aws_emr_cluster:
  access: attributes
  deletion:
    fails:
      - {because: protected, if: {termination_protection: true}}
    remains:
      - {data: unknown}

aws_emr_instance_fleet: {access: none}
aws_emr_instance_group: {access: none}

aws_emr_managed_scaling_policy:
  name: {scope: global, attributes: [cluster_id], second_creation: overwrites}
  access: none

aws_emr_security_configuration:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: either

aws_emr_studio: {access: attributes}
aws_emr_studio_session_mapping: {access: grant}
