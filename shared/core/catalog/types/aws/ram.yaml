aws_ram_permission: {access: either, keeps_manual_approval: true}

aws_ram_principal_association:
  name: {scope: global, attributes: [resource_share_arn, principal], second_creation: either}
  access: grant
  access_rules: {targets: [principal, resource_share_arn]}

aws_ram_resource_association:
  name: {scope: global, attributes: [resource_share_arn, resource_arn], second_creation: either}
  access: grant
  access_rules: {targets: [resource_arn, resource_share_arn]}

aws_ram_resource_share:
  access: object
  access_rules: {attributes: {allow_external_principals: opens, permission_arns: exact}, harmless: [name]}

aws_ram_resource_share_accepter: {access: grant}

aws_ram_resource_share_associations_exclusive:
  name: {scope: global, attributes: [resource_share_arn], second_creation: overwrites}
  access: grant
  keeps_manual_approval: true

aws_ram_sharing_with_organization: {access: grant}
