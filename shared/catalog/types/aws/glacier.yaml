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
