aws_wafv2_api_key: {access: none}

aws_wafv2_ip_set:
  name: {scope: region, attributes: [scope, name], second_creation: fails}
  access: limits
  constraints:
    - {id: no-range, if: {addresses: {fault: address-range}}, text: "each of `addresses` must be a range from /1 to /32, or to /128 in IPv6"}
    - {id: other-version, if: {ip_address_version: IPV4, addresses: {matches: ':'}}, text: "a set for IPV4 takes no IPv6 `addresses`"}
    - {id: older-version, if: {ip_address_version: IPV6, addresses: {matches: '^[\d.]+/'}}, text: "a set for IPV6 takes no IPv4 `addresses`"}
    - {id: description, if: {description: {matches: '[^\w+=:#@/,.\s-]'}}, text: "`description` can have only letters, digits, spaces and _+=:#@/,.-"}

aws_wafv2_regex_pattern_set:
  name: {scope: region, attributes: [scope, name], second_creation: fails}
  access: limits
  constraints:
    - {id: description, if: {description: {matches: '[^\w+=:#@/,.\s-]'}}, text: "`description` can have only letters, digits, spaces and _+=:#@/,.-"}

aws_wafv2_rule_group:
  name: {scope: region, attributes: [scope, name], second_creation: fails}
  access: limits
  harms:
    - {reason: safeguard-removed, subject: Web firewall, change: fewer, paths: [.rule]}
  constraints:
    - {id: rule-allows, each: rule, reason: firewall-weakened, was: {action.block: set}, if: {action.allow: set},
      text: "rule {block} allows requests instead of blocking"}
    - {id: allowlist-ends, each: rule, reason: firewall-weakened, was: {action.block: set, statement.not_statement: set},
      if: {action: set, action.allow: unset, action.block: unset}, text: "rule {block} no longer blocks those whom it does not list"}
    - {id: rule-stops-blocking, each: rule, reason: firewall-weakened, severity: medium, was: {action.block: set, statement.not_statement: unset},
      if: {action: set, action.allow: unset, action.block: unset}, text: "rule {block} no longer blocks"}
    - {id: challenge-ends, each: rule, reason: firewall-weakened, severity: medium,
      was: {action: set, action.allow: unset, action.block: unset, action.count: unset},
      if: {action: set, action.block: unset, action.captcha: unset, action.challenge: unset}, text: "rule {block} no longer challenges"}
    - {id: description, if: {description: {matches: '[^\w+=:#@/,.\s-]'}}, text: "`description` can have only letters, digits, spaces and _+=:#@/,.-"}

aws_wafv2_web_acl:
  name: {scope: region, attributes: [scope, name], second_creation: fails}
  access: limits
  harms:
    - {reason: safeguard-removed, subject: Web firewall, change: fewer, paths: [.rule]}
    - {reason: access-lost, subject: "{} blocks every request that no rule allows", change: appears, paths: [.default_action.block]}
  constraints:
    - {id: scope-region, if: {scope: CLOUDFRONT, region: {not: {matches: '^(us-east-1|cn-.*)$'}}}, text: "the scope CLOUDFRONT needs the `region` us-east-1"}
    - {id: priorities, if: {rule.priority: repeated}, text: "two rules have the same `priority`"}
    - {id: group-action, each: rule, if: {statement.managed_rule_group_statement.name: set, count(action): {above: 0}},
      text: "{block} uses a rule group, so it takes `override_action` instead of `action`"}
    - {id: set-scope, if: {scope: CLOUDFRONT, rule.statement.ip_set_reference_statement.arn: {matches: ':regional/'}},
      text: "an IP set must have the `scope` of its web ACL"}
    - {id: rule-allows, each: rule, reason: firewall-weakened, was: {action.block: set}, if: {action.allow: set},
      text: "rule {block} allows requests instead of blocking"}
    - {id: allowlist-ends, each: rule, reason: firewall-weakened, was: {action.block: set, statement.not_statement: set},
      if: {action: set, action.allow: unset, action.block: unset}, text: "rule {block} no longer blocks those whom it does not list"}
    - {id: rule-stops-blocking, each: rule, reason: firewall-weakened, severity: medium, was: {action.block: set, statement.not_statement: unset},
      if: {action: set, action.allow: unset, action.block: unset}, text: "rule {block} no longer blocks"}
    - {id: challenge-ends, each: rule, reason: firewall-weakened, severity: medium,
      was: {action: set, action.allow: unset, action.block: unset, action.count: unset},
      if: {action: set, action.block: unset, action.captcha: unset, action.challenge: unset}, text: "rule {block} no longer challenges"}
    - {id: group-counts, each: rule, reason: firewall-weakened, severity: medium, was: {override_action.none: set}, if: {override_action.count: set},
      text: "rule group {block} only counts"}
    - {id: override-counts, each: rule.statement.managed_rule_group_statement.rule_action_override, reason: firewall-weakened, severity: medium,
      was: {action_to_use.allow: unset, action_to_use.count: unset}, if: {action_to_use.count: set}, text: "managed rule {block} only counts"}
    - {id: override-allows, each: rule.statement.managed_rule_group_statement.rule_action_override, reason: firewall-weakened, severity: medium,
      was: {action_to_use.allow: unset}, if: {action_to_use.allow: set}, text: "managed rule {block} allows requests instead of blocking"}
    - {id: default-allows, reason: firewall-weakened, was: {default_action.block: set}, if: {default_action.allow: set},
      text: "it allows every request that no rule blocks"}
    - {id: json-rule-allows, each: rule_json, reason: firewall-weakened, was: {Action.Block: set}, if: {Action.Allow: set},
      text: "rule {block} allows requests instead of blocking"}
    - {id: json-rule-counts, each: rule_json, reason: firewall-weakened, severity: medium, was: {Action.Block: set}, if: {Action.Count: set},
      text: "rule {block} no longer blocks"}
    - {id: json-group-counts, each: rule_json, reason: firewall-weakened, severity: medium, was: {OverrideAction.None: set}, if: {OverrideAction.Count: set},
      text: "rule group {block} only counts"}
    - {id: description, if: {description: {matches: '[^\w+=:#@/,.\s-]'}}, text: "`description` can have only letters, digits, spaces and _+=:#@/,.-"}

aws_wafv2_web_acl_association:
  name: {scope: global, attributes: [resource_arn], second_creation: overwrites}
  access: limits
  constraints:
    - {id: scope, if: {resource_arn: {matches: '^arn:[^:]+:(elasticloadbalancing|apigateway|appsync|cognito-idp):'}, web_acl_arn: {matches: ':global/'}},
      text: "a regional resource needs a `web_acl_arn` with the scope REGIONAL"}
    - {id: resource, if: {resource_arn: {matches: '^arn:[^:]+:cloudfront:|:loadbalancer/(net|gwy)/|::/apis/'}},
      text: "`resource_arn` cannot be a distribution, a network or gateway load balancer, or an HTTP API"}
  refers:
    - {to: web_acl_arn, kinds: [web-acl]}
    - {to: resource_arn, kinds: [load-balancer], same_region: true}

aws_wafv2_web_acl_logging_configuration:
  name: {scope: global, attributes: [resource_arn], second_creation: overwrites}
  access: none
  constraints:
    - {id: destination-name, if: {log_destination_configs: {not: {matches: '[:/]aws-waf-logs-'}}},
      text: "the name in `log_destination_configs` must start with aws-waf-logs-"}

aws_wafv2_web_acl_rule:
  name: {scope: global, attributes: [web_acl_arn, name], second_creation: either}
  access: either
  keeps_manual_approval: true
  constraints:
    - {id: allows, reason: firewall-weakened, was: {action.block: set}, if: {action.allow: set}, text: "it allows requests instead of blocking"}
    - {id: stops-blocking, reason: firewall-weakened, severity: medium, was: {action.block: set}, if: {action.allow: unset, action.block: unset},
      text: "it no longer blocks"}
    - {id: group-counts, reason: firewall-weakened, severity: medium, was: {override_action.none: set}, if: {override_action.count: set},
      text: "its rule group only counts"}

aws_wafv2_web_acl_rule_group_association:
  name: {scope: global, attributes: [web_acl_arn, rule_name], second_creation: either}
  access: limits
