aws_wafv2_api_key: {access: none}

aws_wafv2_ip_set:
  name: {scope: region, attributes: [scope, name], second_creation: fails}
  access: limits

aws_wafv2_regex_pattern_set:
  name: {scope: region, attributes: [scope, name], second_creation: fails}
  access: limits

aws_wafv2_rule_group:
  name: {scope: region, attributes: [scope, name], second_creation: fails}
  access: limits
  harms:
    - {reason: safeguard-removed, subject: Web firewall, change: fewer, paths: [.rule]}

aws_wafv2_web_acl:
  name: {scope: region, attributes: [scope, name], second_creation: fails}
  access: limits
  harms:
    - {reason: safeguard-removed, subject: Web firewall, change: fewer, paths: [.rule]}
    - {reason: access-lost, subject: "{} blocks every request that no rule allows", change: appears, paths: [.default_action.block]}

aws_wafv2_web_acl_association:
  name: {scope: global, attributes: [resource_arn], second_creation: overwrites}
  access: limits

aws_wafv2_web_acl_logging_configuration:
  name: {scope: global, attributes: [resource_arn], second_creation: overwrites}
  access: none

aws_wafv2_web_acl_rule:
  name: {scope: global, attributes: [web_acl_arn, name], second_creation: either}
  access: either
  keeps_manual_approval: true

aws_wafv2_web_acl_rule_group_association:
  name: {scope: global, attributes: [web_acl_arn, rule_name], second_creation: either}
  access: limits
