aws_codeartifact_domain:
  name: {scope: region, attributes: [domain], second_creation: fails}
  results: {arn: "arn:{partition}:codeartifact:{region}:{account}:domain/{domain}"}
  access: none
  deletion:
    remains:
      - {data: unknown}

aws_codeartifact_domain_permissions_policy:
  name: {scope: region, attributes: [domain], second_creation: overwrites}
  access: part
  access_rules: {targets: [domain, domain_owner], attributes: {policy_document: {document: nothing}}, harmless: [policy_revision, resource_arn]}
  # https://docs.aws.amazon.com/codeartifact/latest/APIReference/API_PutDomainPermissionsPolicy.html
  policy_size: {attribute: policy_document, max: 7168, unit: characters}

aws_codeartifact_repository:
  name: {scope: region, attributes: [domain, repository], second_creation: fails}
  access: attributes
  deletion:
    remains:
      - {data: lost, text: its packages go with it}

aws_codeartifact_repository_permissions_policy:
  name: {scope: region, attributes: [domain, repository], second_creation: overwrites}
  access: part
  access_rules: {targets: [domain, domain_owner, repository], attributes: {policy_document: {document: nothing}}, harmless: [policy_revision, resource_arn]}
  # https://docs.aws.amazon.com/codeartifact/latest/APIReference/API_PutRepositoryPermissionsPolicy.html
  policy_size: {attribute: policy_document, max: 7168, unit: characters}
