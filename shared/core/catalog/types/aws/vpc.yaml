aws_customer_gateway: {access: none}

aws_default_network_acl:
  name: {scope: global, attributes: [default_network_acl_id], second_creation: overwrites}
  access: object
  access_rules: {targets: [default_network_acl_id], attributes: {egress: acl-rules, ingress: acl-rules, subnet_ids: exact}, harmless: [vpc_id]}
  refers:
    - {to: subnet_ids, kinds: [subnet]}

aws_default_route_table:
  name: {scope: global, attributes: [default_route_table_id], second_creation: overwrites}
  access: attributes
  access_rules: {attributes: {propagating_vgws: members, route: members}}
  access_sentences:
    - {attribute: route, may_be: public,
       claim: routes, text: "<The route table> has|have routes to {route.cidr_block}~, including one through {route.gateway_id,route.transit_gateway_id,route.vpc_peering_connection_id,route.nat_gateway_id}"}
  unset: [route]
  setting_of: {attribute: default_route_table_id}
  harms:
    - {reason: service-stopped, subject: Unmanaged rules, change: created}
  refers:
    - {to: default_route_table_id, kinds: [route-table]}
    - {to: route.gateway_id, kinds: [internet-gateway]}
    - {to: route.nat_gateway_id, kinds: [nat-gateway]}

aws_default_security_group:
  name: {scope: global, attributes: [vpc_id], second_creation: overwrites}
  access: object
  access_rules: {targets: [vpc_id], attributes: {egress: group-rules, ingress: group-rules}, harmless: [name, name_prefix, revoke_rules_on_delete]}
  unset: [egress, ingress]
  setting_of: {attribute: vpc_id}
  harms:
    - {reason: service-stopped, subject: Unmanaged rules, change: created}
  refers:
    - {to: vpc_id, kinds: [vpc]}

aws_default_subnet:
  name: {scope: region, attributes: [availability_zone], second_creation: overwrites}
  access: attributes

aws_default_vpc:
  name: {scope: region, attributes: [], second_creation: overwrites}
  access: none

aws_default_vpc_dhcp_options:
  name: {scope: region, attributes: [], second_creation: overwrites}
  access: none

aws_egress_only_internet_gateway:
  access: grant
  access_sentences:
    - {grade: further-actions, text: "Allows outgoing IPv6 traffic from the VPC[ {vpc_id}] to the internet"}

aws_flow_log:
  noun: flow log
  access: attributes
  harms:
    - {reason: monitoring-reduced, subject: Logging, change: {down: [[ALL], [ACCEPT, REJECT]]}, paths: [.traffic_type]}
    - {reason: monitoring-reduced, subject: Logging, change: deleted}
  sends: {what: flow logs, to: [log_destination]}
  refers:
    - {to: vpc_id, kinds: [vpc]}
    - {to: subnet_id, kinds: [subnet]}
    - {to: iam_role_arn, kinds: [role], needed: to-run}
    - {to: log_destination, kinds: [bucket, bucket-contents, log-group], needed: perhaps}

aws_internet_gateway:
  access: grant
  access_sentences:
    - {may_be: public, text: "Connects the VPC[ {vpc_id}] to the internet~, for subnets with a route to the gateway"}
  refers:
    - {to: vpc_id, kinds: [vpc]}

aws_internet_gateway_attachment:
  name: {scope: global, attributes: [internet_gateway_id, vpc_id], second_creation: either}
  access: grant
  access_sentences:
    - {may_be: public, text: "Connects the VPC[ {vpc_id}] to the internet~, for subnets with a route to the gateway"}

aws_main_route_table_association:
  name: {scope: global, attributes: [vpc_id], second_creation: overwrites}
  access: either
  access_sentences:
    - {may_be: public, text: "Changes the main route table of the VPC[ to {route_table_id}]"}

aws_nat_gateway:
  noun: NAT gateway
  access: grant
  access_sentences:
    - {if: {connectivity_type: private}, grade: further-actions, text: Allows outgoing traffic to other private networks through a NAT gateway}
    - {grade: further-actions, text: "Allows outgoing traffic to the internet through a NAT gateway[ in {subnet_id}]"}
  refers:
    - {to: subnet_id, kinds: [subnet]}
    - {to: allocation_id, kinds: [address]}

aws_nat_gateway_eip_association: {access: grant}

aws_network_acl:
  # A subnet without an own ACL uses the default ACL, which may allow all traffic.
  access: limits
  access_rules: {targets: [vpc_id], attributes: {egress: acl-rules, ingress: acl-rules, subnet_ids: exact}}
  unset: [egress, ingress, subnet_ids]
  refers:
    - {to: vpc_id, kinds: [vpc]}
    - {to: subnet_ids, kinds: [subnet]}

aws_network_acl_association:
  name: {scope: global, attributes: [subnet_id], second_creation: overwrites}
  access: either
  access_rules: {targets: [network_acl_id, subnet_id]}
  access_sentences:
    - {may_be: public, text: "Associates a network ACL[ {network_acl_id}] with a subnet[ {subnet_id}]"}

aws_network_acl_rule:
  name: {scope: global, attributes: [network_acl_id, rule_number, egress], defaults: {egress: "false"}, second_creation: either}
  access: part
  access_rules: {shape: acl-rule, targets: [egress, network_acl_id, rule_number]}

aws_network_interface:
  access: attributes
  refers:
    - {to: subnet_id, kinds: [subnet]}
    - {to: security_groups, kinds: [security-group]}
aws_network_interface_attachment: {access: grant}
aws_network_interface_permission: {access: grant}

aws_network_interface_sg_attachment:
  name: {scope: global, attributes: [network_interface_id, security_group_id], second_creation: either}
  access: grant
  access_rules: {targets: [network_interface_id, security_group_id]}

aws_route:
  name:
    scope: global
    attributes: [route_table_id, destination_cidr_block, destination_ipv6_cidr_block, destination_prefix_list_id]
    defaults: {destination_cidr_block: "", destination_ipv6_cidr_block: "", destination_prefix_list_id: ""}
    second_creation: either
  access: grant
  access_sentences:
    - {if: {gateway_id: set}, may_be: public,
       text: "Routes traffic[ for {destination_cidr_block,destination_ipv6_cidr_block,destination_prefix_list_id}] through an internet or VPN gateway[, {gateway_id}]"}
    - {if: {transit_gateway_id: set}, may_be: public,
       text: "Routes traffic[ for {destination_cidr_block,destination_ipv6_cidr_block,destination_prefix_list_id}] through a transit gateway[, {transit_gateway_id}]"}
    - {if: {vpc_peering_connection_id: set}, may_be: other-account,
       text: "Routes traffic[ for {destination_cidr_block,destination_ipv6_cidr_block,destination_prefix_list_id}] to a peered VPC[~, through {vpc_peering_connection_id}]"}
    - {if: {nat_gateway_id: set}, grade: further-actions,
       text: "Routes outgoing traffic[ for {destination_cidr_block,destination_ipv6_cidr_block,destination_prefix_list_id}] through a NAT gateway[, {nat_gateway_id}]"}
    - {if: {egress_only_gateway_id: set}, grade: further-actions, text: "Routes outgoing traffic[ for {destination_ipv6_cidr_block}] to the internet"}
    - {may_be: public,
       text: "Routes traffic for {destination_cidr_block,destination_ipv6_cidr_block,destination_prefix_list_id}[ to {vpc_endpoint_id,network_interface_id,core_network_arn,carrier_gateway_id,local_gateway_id}]"}
  refers:
    - {to: route_table_id, kinds: [route-table]}
    - {to: gateway_id, kinds: [internet-gateway]}
    - {to: egress_only_gateway_id, kinds: [egress-gateway]}
    - {to: nat_gateway_id, kinds: [nat-gateway]}
    - {to: transit_gateway_id, kinds: [transit-gateway]}
    - {to: network_interface_id, kinds: [network-interface]}
    - {to: instance_id, kinds: [instance]}
    - {to: vpc_peering_connection_id, kinds: [peering]}
    - {to: destination_prefix_list_id, kinds: [prefix-list]}

aws_route_table:
  access: attributes
  access_rules: {attributes: {propagating_vgws: members, route: members}}
  access_sentences:
    - {attribute: route, may_be: public,
       claim: routes, text: "<The route table> has|have routes to {route.cidr_block}~, including one through {route.gateway_id,route.transit_gateway_id,route.vpc_peering_connection_id,route.nat_gateway_id}"}
  unset: [propagating_vgws, route]
  refers:
    - {to: vpc_id, kinds: [vpc]}
    - {to: route.gateway_id, kinds: [internet-gateway]}
    - {to: route.nat_gateway_id, kinds: [nat-gateway]}
    - {to: route.transit_gateway_id, kinds: [transit-gateway]}
    - {to: route.vpc_peering_connection_id, kinds: [peering]}

aws_route_table_association:
  name: {scope: global, attributes: [subnet_id, gateway_id], defaults: {subnet_id: "", gateway_id: ""}, second_creation: either}
  access: either
  access_sentences:
    - {may_be: public, text: "Associates a route table[ {route_table_id}] with a subnet or gateway[ {subnet_id,gateway_id}]"}
  refers:
    - {to: route_table_id, kinds: [route-table]}
    - {to: subnet_id, kinds: [subnet]}
    - {to: gateway_id, kinds: [internet-gateway]}

aws_security_group:
  name: {scope: global, attributes: [name, vpc_id], ignore_case: [name], second_creation: fails}
  results: {id: "sg-{generated}", arn: "arn:{partition}:ec2:{region}:{account}:security-group/{id}"}
  access: object
  access_rules: {targets: [vpc_id], attributes: {egress: group-rules, ingress: group-rules}, harmless: [name, name_prefix, revoke_rules_on_delete]}
  unset: [egress, ingress]
  harms:
    - {reason: service-stopped, subject: Incoming traffic, is_minor: true, change: emptied, paths: [.ingress]}
    - {reason: service-stopped, subject: Outgoing traffic, is_minor: true, change: emptied, paths: [.egress]}
  constraints:
    - {id: port-range, each: ingress, if: {protocol: [tcp, udp, 6, 17], from_port: {above: to_port}}, text: "`from_port` cannot exceed `to_port`"}
    - {id: description, if: {description: {matches: '[^ -~]|[''"<>%?|\\]'}}, text: "`description` has a character that EC2 refuses, such as an apostrophe"}
  refers:
    - {to: vpc_id, kinds: [vpc]}
    - {to: ingress.security_groups, kinds: [security-group], needed: perhaps}
    - {to: egress.security_groups, kinds: [security-group], needed: perhaps}
    - {to: ingress.prefix_list_ids, kinds: [prefix-list]}
    - {to: egress.prefix_list_ids, kinds: [prefix-list]}

aws_security_group_rule:
  access: object
  access_rules: {shape: group-rule, targets: [security_group_id, type], harmless: [security_group_rule_id]}
  unset: [source_security_group_id]
  refers:
    - {to: security_group_id, kinds: [security-group]}
    - {to: source_security_group_id, kinds: [security-group], needed: perhaps}
    - {to: prefix_list_ids, kinds: [prefix-list]}

aws_subnet:
  results: {id: "subnet-{generated}", arn: "arn:{partition}:ec2:{region}:{account}:subnet/{id}"}
  access: attributes
  constraints:
    - {id: size, if: {cidr_block: {matches: '/(\d|1[0-5]|29|3\d)$'}}, text: "`cidr_block` must be between /16 and /28"}
    - {id: zone-region, if: {region: set, availability_zone: {not: {starts: region}}}, text: "`availability_zone` is not in the subnet's region"}
  refers:
    - {to: vpc_id, kinds: [vpc]}
aws_vpc:
  results: {id: "vpc-{generated}", arn: "arn:{partition}:ec2:{region}:{account}:vpc/{id}"}
  access: none

aws_vpc_block_public_access_exclusion:
  access: grant
  constraints:
    - {id: unblocked, reason: made-public, if: {internet_gateway_exclusion_mode: allow-bidirectional},
      text: traffic from the internet is no longer blocked for its VPC or subnet}

aws_vpc_block_public_access_options:
  name: {scope: region, attributes: [], second_creation: overwrites}
  access: either
  constraints:
    - {id: unblocked, reason: made-public, was: {internet_gateway_block_mode: [block-bidirectional, block-ingress]}, if: {internet_gateway_block_mode: 'off'},
      text: traffic from the internet is no longer blocked for the VPCs of the region}

aws_vpc_dhcp_options: {access: none}

aws_vpc_dhcp_options_association:
  name: {scope: global, attributes: [vpc_id], second_creation: overwrites}
  access: none
  harms:
    - {reason: service-disrupted, subject: "{} will|will point elsewhere", change: {loses: []}, paths: [.dhcp_options_id]}

aws_vpc_encryption_control:
  name: {scope: global, attributes: [vpc_id], second_creation: either}
  access: limits

aws_vpc_endpoint:
  results: {id: "vpce-{generated}", arn: "arn:{partition}:ec2:{region}:{account}:vpc-endpoint/{id}"}
  access: attributes
  access_rules: {attributes: {policy: {document: everything}, security_group_ids: groups}, harmless: [cidr_blocks]}
  access_sentences:
    - {attribute: security_group_ids, may_be: public, text: "<The endpoint> joins|join security group {security_group_ids}"}
  harms:
    - {reason: access-lost, subject: "{} loses|lose a network", change: {loses: []}, paths: [.route_table_ids]}
  constraints:
    - {id: gateway-service, if: {vpc_endpoint_type: Gateway,
      service_name: {matches: '\.(ecr\.api|ecr\.dkr|ec2|kms|logs|monitoring|secretsmanager|sns|sqs|ssm|sts)$'}},
      text: "this `service_name` needs the `vpc_endpoint_type` Interface"}
  refers:
    - {to: vpc_id, kinds: [vpc]}
    - {to: subnet_ids, kinds: [subnet]}
    - {to: security_group_ids, kinds: [security-group]}
    - {to: route_table_ids, kinds: [route-table]}
    - {to: service_name, kinds: [endpoint-service], unless: {service_region: set}}

aws_vpc_endpoint_connection_accepter: {access: grant}
aws_vpc_endpoint_connection_notification: {access: none}

aws_vpc_endpoint_policy:
  name: {scope: global, attributes: [vpc_endpoint_id], second_creation: overwrites}
  access: part
  access_rules: {targets: [vpc_endpoint_id], attributes: {policy: {document: everything}}}

aws_vpc_endpoint_private_dns:
  name: {scope: global, attributes: [vpc_endpoint_id], second_creation: overwrites}
  access: none

aws_vpc_endpoint_route_table_association:
  name: {scope: global, attributes: [vpc_endpoint_id, route_table_id], second_creation: either}
  access: grant
  access_sentences:
    - {grade: further-actions, text: "Routes traffic for an AWS service through an endpoint[, {vpc_endpoint_id}]"}

aws_vpc_endpoint_security_group_association:
  name: {scope: global, attributes: [vpc_endpoint_id, security_group_id], second_creation: either}
  access: either

aws_vpc_endpoint_service:
  access: attributes
  access_rules: {attributes: {acceptance_required: closes, allowed_principals: members}}
  unset: [allowed_principals]
  constraints:
    - {id: no-acceptance, reason: made-public, was: {acceptance_required: true, allowed_principals: '*'},
      if: {allowed_principals: '*', acceptance_required: false}, text: connections from every AWS account no longer need to be accepted}

aws_vpc_endpoint_service_allowed_principal:
  name: {scope: global, attributes: [vpc_endpoint_service_id, principal_arn], second_creation: either}
  access: grant
  access_rules: {targets: [principal_arn, vpc_endpoint_service_id]}

aws_vpc_endpoint_service_private_dns_verification: {access: none}

aws_vpc_endpoint_subnet_association:
  name: {scope: global, attributes: [vpc_endpoint_id, subnet_id], second_creation: either}
  access: grant
  access_sentences:
    - {grade: further-actions, text: "Makes an endpoint[, {vpc_endpoint_id},] reachable in a subnet[, {subnet_id}]"}

aws_vpc_ipam:
  access: none
  unset: [public_default_scope_id]

aws_vpc_ipam_organization_admin_account: {access: grant}
aws_vpc_ipam_pool: {access: attributes}
aws_vpc_ipam_pool_cidr: {access: attributes}
aws_vpc_ipam_pool_cidr_allocation: {access: attributes}
aws_vpc_ipam_preview_next_cidr: {access: attributes}
aws_vpc_ipam_resource_discovery: {access: none}
aws_vpc_ipam_resource_discovery_association: {access: none}
aws_vpc_ipam_scope: {access: none}
aws_vpc_ipv4_cidr_block_association: {access: none}
aws_vpc_ipv6_cidr_block_association: {access: none}
aws_vpc_network_performance_metric_subscription: {access: none}

aws_vpc_peering_connection:
  access: grant
  access_sentences:
    - {may_be: other-account, text: "Peers the VPC with another[, {peer_vpc_id}][, in account {peer_owner_id}]"}

aws_vpc_peering_connection_accepter:
  access: grant
  access_sentences:
    - {may_be: other-account, text: "Accepts a VPC peering connection[, {vpc_peering_connection_id}]"}

aws_vpc_peering_connection_options: {access: either}
aws_vpc_route_server: {access: none}
aws_vpc_route_server_endpoint: {access: none}
aws_vpc_route_server_peer: {access: grant}
aws_vpc_route_server_propagation: {access: grant}
aws_vpc_route_server_vpc_association: {access: grant}

aws_vpc_security_group_egress_rule:
  access: object
  access_rules: {shape: single-rule, targets: [security_group_id], harmless: [security_group_rule_id]}
  constraints:
    - {id: description, if: {description: {matches: '[^ -~]|[''"<>%?|\\]'}}, text: "`description` has a character that EC2 refuses, such as an apostrophe"}
  refers:
    - {to: security_group_id, kinds: [security-group]}
    - {to: referenced_security_group_id, kinds: [security-group], needed: perhaps}
    - {to: prefix_list_id, kinds: [prefix-list]}

aws_vpc_security_group_ingress_rule:
  access: object
  access_rules: {shape: single-rule, targets: [security_group_id], harmless: [security_group_rule_id]}
  constraints:
    - {id: port-range, if: {ip_protocol: [tcp, udp, 6, 17], from_port: {above: to_port}}, text: "`from_port` cannot exceed `to_port`"}
    - {id: no-ports, if: {ip_protocol: [tcp, udp, 6, 17], count(to_port): 0}, text: "TCP and UDP need `from_port` and `to_port`"}
    - {id: description, if: {description: {matches: '[^ -~]|[''"<>%?|\\]'}}, text: "`description` has a character that EC2 refuses, such as an apostrophe"}
  refers:
    - {to: security_group_id, kinds: [security-group]}
    - {to: referenced_security_group_id, kinds: [security-group], needed: perhaps}
    - {to: prefix_list_id, kinds: [prefix-list]}

aws_vpc_security_group_rules_exclusive:
  name: {scope: global, attributes: [security_group_id], second_creation: overwrites}
  access: either
  keeps_manual_approval: true

aws_vpc_security_group_vpc_association:
  name: {scope: global, attributes: [security_group_id, vpc_id], second_creation: either}
  access: grant
  access_rules: {targets: [security_group_id, vpc_id], harmless: [state]}

aws_vpn_concentrator: {access: none}

aws_vpn_connection:
  access: grant
  access_sentences:
    - {may_be: other-account, text: "Adds a VPN connection to an outside network[~, through {customer_gateway_id}]"}

aws_vpn_connection_route:
  name: {scope: global, attributes: [vpn_connection_id, destination_cidr_block], second_creation: either}
  access: grant

aws_vpn_gateway:
  access: grant
  access_sentences:
    - {may_be: other-account, text: "Lets VPN connections reach the VPC[ {vpc_id}]"}

aws_vpn_gateway_attachment:
  name: {scope: global, attributes: [vpc_id, vpn_gateway_id], second_creation: either}
  access: grant
  access_sentences:
    - {may_be: other-account, text: "Lets VPN connections reach the VPC[ {vpc_id}]"}

aws_vpn_gateway_route_propagation:
  name: {scope: global, attributes: [route_table_id, vpn_gateway_id], second_creation: overwrites}
  access: grant
