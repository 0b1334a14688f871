aws_cloudsearch_domain:
  name: {scope: region, attributes: [name], second_creation: either}
  access: attributes
  deletion:
    remains:
      - {data: unknown}

aws_cloudsearch_domain_service_access_policy:
  name: {scope: region, attributes: [domain_name], second_creation: overwrites}
  access: either
  constraints:
    - {id: open-policy, reason: made-public, each: access_policy.Statement, if: {Effect: Allow, Condition: unset, Principal: '*'},
      text: 'a statement of `access_policy` allows everybody, without a condition'}
    - {id: open-policy-aws, reason: made-public, each: access_policy.Statement, if: {Effect: Allow, Condition: unset, Principal.AWS: '*'},
      text: 'a statement of `access_policy` allows everybody, without a condition'}
