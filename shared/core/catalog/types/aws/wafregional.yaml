aws_wafregional_byte_match_set: {access: limits}
aws_wafregional_geo_match_set: {access: limits}
aws_wafregional_ipset: {access: limits}
aws_wafregional_rate_based_rule: {access: limits}
aws_wafregional_regex_match_set: {access: limits}
aws_wafregional_regex_pattern_set: {access: limits}
aws_wafregional_rule: {access: limits}
aws_wafregional_rule_group: {access: limits}
aws_wafregional_size_constraint_set: {access: limits}
aws_wafregional_sql_injection_match_set: {access: limits}

aws_wafregional_web_acl:
  access: limits
  constraints:
    - {id: rule-allows, each: rule, reason: firewall-weakened, was: {action.type: BLOCK}, if: {action.type: ALLOW},
      text: "rule {block} allows requests instead of blocking"}
    - {id: rule-counts, each: rule, reason: firewall-weakened, severity: medium, was: {action.type: BLOCK}, if: {action.type: COUNT},
      text: "rule {block} no longer blocks"}

aws_wafregional_web_acl_association:
  name: {scope: global, attributes: [resource_arn], second_creation: overwrites}
  access: limits

aws_wafregional_xss_match_set: {access: limits}
