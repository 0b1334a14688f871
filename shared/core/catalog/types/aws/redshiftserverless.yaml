aws_redshiftserverless_custom_domain_association: {access: exposes}
aws_redshiftserverless_endpoint_access: {access: grant}

aws_redshiftserverless_namespace:
  name: {scope: region, attributes: [namespace_name], second_creation: fails}
  access: attributes
  unset: [iam_roles]
  deletion:
    remains:
      - {data: unknown}

aws_redshiftserverless_resource_policy:
  name: {scope: global, attributes: [resource_arn], second_creation: overwrites}
  access: part
  access_rules: {targets: [resource_arn], attributes: {policy: {document: nothing}}}

aws_redshiftserverless_snapshot:
  access: none
  unset: [accounts_with_provisioned_restore_access, accounts_with_restore_access]
  deletion:
    remains:
      - {data: lost, text: a snapshot cannot be recovered}

aws_redshiftserverless_usage_limit: {access: none}

aws_redshiftserverless_workgroup:
  name: {scope: region, attributes: [workgroup_name], second_creation: fails}
  access: attributes
