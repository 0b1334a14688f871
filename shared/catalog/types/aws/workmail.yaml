aws_workmail_default_domain:
  name: {scope: global, attributes: [organization_id], second_creation: overwrites}

aws_workmail_domain:
  name: {scope: global, attributes: [organization_id, domain_name], ignore_case: [domain_name], second_creation: either}

aws_workmail_organization:
  deletion:
    remains:
      - {data: unknown}
