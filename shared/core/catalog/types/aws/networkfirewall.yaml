aws_networkfirewall_firewall:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: limits
  deletion:
    fails:
      - {because: protected, if: {delete_protection: true}}

aws_networkfirewall_firewall_policy:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: either

aws_networkfirewall_firewall_transit_gateway_attachment_accepter: {access: grant}

aws_networkfirewall_logging_configuration:
  name: {scope: global, attributes: [firewall_arn], second_creation: either}
  access: attributes

aws_networkfirewall_resource_policy:
  name: {scope: global, attributes: [resource_arn], second_creation: overwrites}
  access: part
  access_rules: {targets: [resource_arn], attributes: {policy: {document: nothing}}}

aws_networkfirewall_rule_group:
  name: {scope: region, attributes: [name, type], second_creation: fails}
  access: either
  constraints:
    - {id: list-inverted, reason: firewall-weakened, was: {rule_group.rules_source.rules_source_list.generated_rules_type: [ALLOWLIST, DENYLIST]},
      if: {rule_group.rules_source.rules_source_list.generated_rules_type: {all: [set, changed]}}, text: "its list of domains means the opposite"}
    - {id: stops-dropping, reason: firewall-weakened, severity: medium, was: {rule_group.rules_source.stateful_rule.action: [DROP, REJECT]},
      if: {rule_group.rules_source.stateful_rule.action: {all: [set, {none: [DROP, REJECT]}]}}, text: "none of its rules drops traffic any more"}

aws_networkfirewall_tls_inspection_configuration:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: either

aws_networkfirewall_vpc_endpoint_association: {access: grant}
