aws_opensearchserverless_access_policy:
  name: {scope: region, attributes: [name, type], second_creation: fails}
  access: either

aws_opensearchserverless_collection:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: none
  deletion:
    remains:
      - {data: unknown}

aws_opensearchserverless_collection_group: {access: none, keeps_manual_approval: true}

aws_opensearchserverless_lifecycle_policy:
  name: {scope: region, attributes: [name, type], second_creation: fails}
  # This policy has nothing to do with access.
  access: attributes
  access_rules: {harmless: [policy]}
  unset: [policy_version]

aws_opensearchserverless_security_config:
  name: {scope: region, attributes: [name, type], second_creation: fails}
  access: either

aws_opensearchserverless_security_policy:
  name: {scope: region, attributes: [name, type], second_creation: fails}
  access: either
  constraints:
    - {id: public-network, reason: made-public, was: {policy.AllowFromPublic: {none: true}}, if: {type: network, policy.AllowFromPublic: true},
      text: '`AllowFromPublic` makes its collections or dashboards reachable from the internet'}

aws_opensearchserverless_vpc_endpoint: {access: grant}
