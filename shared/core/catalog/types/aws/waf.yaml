aws_waf_byte_match_set: {access: limits}
aws_waf_geo_match_set: {access: limits}
aws_waf_ipset: {access: limits}
aws_waf_rate_based_rule: {access: limits}
aws_waf_regex_match_set: {access: limits}
aws_waf_regex_pattern_set: {access: limits}
aws_waf_rule: {access: limits}
aws_waf_rule_group: {access: limits}
aws_waf_size_constraint_set: {access: limits}
aws_waf_sql_injection_match_set: {access: limits}

aws_waf_web_acl:
  access: limits
  constraints:
    - {id: rule-allows, each: rules, reason: firewall-weakened, was: {action.type: BLOCK}, if: {action.type: ALLOW},
      text: "rule {block} allows requests instead of blocking"}
    - {id: rule-counts, each: rules, reason: firewall-weakened, severity: medium, was: {action.type: BLOCK}, if: {action.type: COUNT},
      text: "rule {block} no longer blocks"}

aws_waf_xss_match_set: {access: limits}
