aws_glacier_vault:
  name: {scope: region, attributes: [name], second_creation: overwrites}
  access: attributes
  access_rules: {attributes: {access_policy: {document: nothing}}}
  deletion:
    remains:
      - {data: recoverable, text: "its archives, because only an empty vault is deleted"}

aws_glacier_vault_lock:
  name: {scope: region, attributes: [vault_name], second_creation: either}
  access: either
  harms:
    - {reason: safeguard-removed, subject: Immutability, change: deleted}
  constraints:
    - {id: open-policy, reason: made-public, each: policy.Statement, if: {Effect: Allow, Condition: unset, Principal: '*'},
      text: 'a statement of `policy` allows everybody, without a condition'}
    - {id: open-policy-aws, reason: made-public, each: policy.Statement, if: {Effect: Allow, Condition: unset, Principal.AWS: '*'},
      text: 'a statement of `policy` allows everybody, without a condition'}
