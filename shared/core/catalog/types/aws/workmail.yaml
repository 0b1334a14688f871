aws_workmail_default_domain:
  name: {scope: global, attributes: [organization_id], second_creation: overwrites}
  access: none
  keeps_manual_approval: true

aws_workmail_domain:
  name: {scope: global, attributes: [organization_id, domain_name], ignore_case: [domain_name], second_creation: either}
  access: none
  keeps_manual_approval: true

aws_workmail_group: {access: grant, keeps_manual_approval: true}

aws_workmail_organization:
  access: attributes
  keeps_manual_approval: true
  deletion:
    remains:
      - {data: unknown}

aws_workmail_user: {access: grant, keeps_manual_approval: true}
