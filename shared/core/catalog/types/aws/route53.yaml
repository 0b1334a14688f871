aws_route53_cidr_collection:
  name: {scope: account, attributes: [name], second_creation: fails}
  access: none

aws_route53_cidr_location: {access: attributes}
aws_route53_delegation_set: {access: none}

aws_route53_health_check:
  access: none
  harms:
    - {reason: monitoring-reduced, subject: Health checks, change: turned-on, paths: [.disabled]}
    - {reason: monitoring-reduced, subject: Health checks, change: deleted}

aws_route53_hosted_zone_dnssec:
  name: {scope: global, attributes: [hosted_zone_id], second_creation: either}
  access: none

aws_route53_key_signing_key:
  name: {scope: global, attributes: [hosted_zone_id, name], second_creation: fails}
  access: none
  unset: [public_key]

aws_route53_query_log:
  name: {scope: global, attributes: [zone_id], second_creation: either}
  access: none

aws_route53_record:
  noun: DNS record
  name:
    scope: global
    attributes: [zone_id, name, type, set_identifier]
    ignore_case: [name]
    defaults: {set_identifier: ""}
    second_creation: fails
    overwrites_if: {allow_overwrite: true}
  access: attributes
  harms:
    - {reason: monitoring-reduced, subject: Health checks, change: emptied, paths: [.health_check_id]}
    - {reason: service-disrupted, subject: "{} will|will point elsewhere", change: {loses: []}, paths: [.records]}
    - {reason: service-disrupted, subject: "{} will|will point elsewhere", change: {loses: [name]}, paths: [.alias]}
  constraints:
    - {id: cname-values, if: {type: CNAME, count(records): {above: 1}}, text: "a CNAME can have only one value in `records`"}
    - {id: cname-at-apex, if: {type: CNAME, name: {among: zone_id>aws_route53_zone.name}}, text: "a CNAME cannot have the zone's own `name`",
      fix: "Use an A record with an alias."}
    - {id: address, if: {type: A, records: {matches: '[A-Za-z:/]'}}, text: "the `records` of type A must be IPv4 addresses"}
    - {id: text-length, if: {type: [TXT, SPF], records: {matches: '^[^"\\]{256}'}}, text: "a text in `records` can have at most 255 characters in one piece",
      fix: "Split it with \"\" between the pieces."}
    - {id: other-zone, if: {zone_id>aws_route53_zone.name: set, name: {all: [{matches: '\.(au|ca|com|de|dev|eu|example|fr|gov|io|net|nl|org|uk)$'},
      {not: {ends: zone_id>aws_route53_zone.name}}]}}, severity: medium, text: "`name` is not in its zone, so the provider appends the zone's name"}
  refers:
    - {to: zone_id, kinds: [hosted-zone]}

aws_route53_records_exclusive:
  name: {scope: global, attributes: [zone_id], second_creation: overwrites}
  access: none

aws_route53_resolver_config:
  name: {scope: global, attributes: [resource_id], second_creation: overwrites}
  access: none

aws_route53_resolver_dnssec_config: {access: none}
aws_route53_resolver_endpoint: {access: exposes}

aws_route53_resolver_firewall_config:
  name: {scope: global, attributes: [resource_id], second_creation: overwrites}
  access: either

aws_route53_resolver_firewall_domain_list: {access: either}

aws_route53_resolver_firewall_rule:
  access: either
  constraints:
    - {id: stops-blocking, reason: firewall-weakened, severity: medium, was: {action: BLOCK}, if: {action: [ALLOW, ALERT]}, text: "it no longer blocks"}

aws_route53_resolver_firewall_rule_group: {access: either}

aws_route53_resolver_firewall_rule_group_association:
  name: {scope: global, attributes: [firewall_rule_group_id, vpc_id], second_creation: either}
  access: limits

aws_route53_resolver_query_log_config:
  access: none
  unset: [share_status]

aws_route53_resolver_query_log_config_association:
  name: {scope: global, attributes: [resolver_query_log_config_id, resource_id], second_creation: either}
  access: none

aws_route53_resolver_rule:
  access: none
  unset: [share_status]
  harms:
    - {reason: service-disrupted, subject: "{} will|will point elsewhere", change: {loses: []}, paths: [target_ip.ip]}

aws_route53_resolver_rule_association:
  name: {scope: global, attributes: [resolver_rule_id, vpc_id], second_creation: either}
  access: none

aws_route53_traffic_policy:
  name: {scope: account, attributes: [name], second_creation: fails}
  access: none

aws_route53_traffic_policy_instance: {access: attributes}

aws_route53_vpc_association_authorization:
  name: {scope: global, attributes: [zone_id, vpc_id], second_creation: either}
  access: grant

aws_route53_zone:
  noun: DNS zone
  results: {zone_id: "{generated}", id: "{zone_id}", arn: "arn:{partition}:route53:::hostedzone/{zone_id}"}
  access: none
  harms:
    - {reason: access-lost, subject: "{} loses|lose a network", change: {loses: [vpc_id]}, paths: [.vpc]}
  deletion:
    fails:
      - {because: contents, if: {force_destroy: unset}}
    remains:
      - {if: {force_destroy: true}, data: lost, text: its records go with it}
      - {if: {force_destroy: unset}, data: recoverable, text: "records that this plan does not delete, because only an empty zone is deleted"}
  refers:
    - {to: vpc.vpc_id, kinds: [vpc], needed: perhaps}

aws_route53_zone_association:
  name: {scope: global, attributes: [zone_id, vpc_id], second_creation: either}
  access: grant
  access_sentences:
    - {may_be: other-account, text: "Lets a VPC[, {vpc_id},] resolve the names of a private zone"}
