aws_app_cookie_stickiness_policy: {access: none}

aws_elb:
  noun: load balancer
  name: {scope: region, attributes: [name], second_creation: either}
  access: exposes
  access_sentences:
    - {if: {internal: false}, grade: public, claim: public-balancer, text: <The load balancer> is|are reachable from the internet}
    - {if: {internal: true}, grade: further-actions, claim: internal-balancer, text: "Creates an internal load balancer[, {name}]"}
    - {may_be: public, claim: balancer, text: "Creates a load balancer[ {name}]~, which is public unless `internal` is set"}
  harms:
    - {reason: safeguard-removed, subject: Encryption, change: {down: [[HTTPS, TLS, SSL], [HTTP, TCP]]}, paths: [lb_protocol]}
    - {reason: safeguard-removed, subject: Redundancy, change: fewer, paths: [.availability_zones, .subnets]}
    - {reason: service-stopped, subject: Load balancing, change: fewer, paths: [.instances, .listener]}
  is_entry_point: true
  refers:
    - {to: subnets, kinds: [subnet]}
    - {to: security_groups, kinds: [security-group]}
    - {to: instances, kinds: [instance]}
    - {to: listener.ssl_certificate_id, kinds: [certificate], same_region: true}

aws_elb_attachment:
  name: {scope: region, attributes: [elb, instance], second_creation: overwrites}
  access: grant
  harms:
    - {reason: service-stopped, subject: Load balancing, change: deleted}

aws_lb:
  aliases: [aws_alb]
  noun: load balancer
  name: {scope: region, attributes: [name], second_creation: either}
  id_repeats: arn
  results: {dns_name: "{generated}"}
  access: exposes
  access_sentences:
    - {if: {internal: false}, grade: public, claim: public-balancer, text: <The load balancer> is|are reachable from the internet}
    - {if: {internal: true}, grade: further-actions, claim: internal-balancer, text: "Creates an internal load balancer[, {name}]"}
    - {may_be: public, claim: balancer, text: "Creates a load balancer[ {name}]~, which is public unless `internal` is set"}
  harms:
    - {reason: safeguard-removed, subject: Redundancy, change: fewer, paths: [.subnets]}
  deletion:
    fails:
      - {because: protected, if: {enable_deletion_protection: true}}
  constraints:
    - {id: one-subnet, if: {load_balancer_type: application, count(subnets): 1}, severity: medium,
      text: "outside Outposts and Local Zones, an application load balancer needs two `subnets`"}
    - {id: same-zone, if: {subnets>aws_subnet.availability_zone: repeated}, text: "two of the `subnets` are in the same zone"}
    - {id: logs-with-key, if: {load_balancer_type: application, access_logs.enabled: true,
      access_logs.bucket>aws_s3_bucket_server_side_encryption_configuration.rule.apply_server_side_encryption_by_default.sse_algorithm: "aws:kms"},
      severity: medium, text: "the bucket of `access_logs` must be encrypted with S3's own keys"}
  is_entry_point: true
  refers:
    - {to: subnets, kinds: [subnet]}
    - {to: subnet_mapping.subnet_id, kinds: [subnet]}
    - {to: subnet_mapping.allocation_id, kinds: [address]}
    - {to: security_groups, kinds: [security-group]}
    - {to: access_logs.bucket, kinds: [bucket], same_region: true, unless: {access_logs.enabled: unset}}

aws_lb_cookie_stickiness_policy: {access: none}

aws_lb_listener:
  aliases: [aws_alb_listener]
  name: {scope: global, attributes: [load_balancer_arn, port], second_creation: either}
  id_repeats: arn
  access: grant
  access_sentences:
    - {if: {default_action.type: redirect}, may_be: public,
       text: "<The load balancer> redirects requests[ on port {port}][ to port {default_action.redirect.port}]"}
    - {may_be: public, text: "<The load balancer> accepts[ {protocol}] traffic[ on port {port}][~, with action {default_action.type}]"}
  harms:
    - {reason: safeguard-removed, subject: Encryption, change: {down: [[HTTPS, TLS, SSL], [HTTP, TCP]]}, paths: [.protocol]}
    - {reason: service-stopped, subject: Traffic, change: {down: [[forward], [fixed-response]]}, paths: ["*action.type"]}
    - {reason: service-disrupted, subject: "{} will send its traffic elsewhere", change: {loses: [arn, target_group_arn]}, paths: [.default_action]}
    - {reason: service-disrupted, subject: "{} will|will match different requests", change: changes, paths: [.port]}
  constraints:
    - {id: no-certificate, if: {protocol: [HTTPS, TLS], certificate_arn: unset}, text: "HTTPS and TLS need a `certificate_arn`"}
    - {id: needless-certificate, if: {protocol: [HTTP, TCP, UDP, TCP_UDP], certificate_arn: set}, text: "only HTTPS and TLS take a `certificate_arn`"}
    - {id: certificate-region, if: {certificate_arn>aws_acm_certificate.region: {not: {among: region}}},
      text: "the certificate must be in the listener's region"}
    - {id: application-protocol, if: {load_balancer_arn: {matches: ':loadbalancer/app/'}, protocol: [TCP, TLS, UDP, TCP_UDP]},
      text: "an application load balancer takes the `protocol` HTTP or HTTPS"}
    - {id: network-protocol, if: {load_balancer_arn: {matches: ':loadbalancer/net/'}, protocol: [HTTP, HTTPS]},
      text: "a network load balancer does not take the `protocol` HTTP or HTTPS"}
    - {id: target-protocol, if: {protocol: [HTTP, HTTPS], default_action.target_group_arn>aws_lb_target_group.protocol: [TCP, TLS, UDP, TCP_UDP, GENEVE]},
      text: "an HTTP or HTTPS listener needs a target group with the `protocol` HTTP or HTTPS"}
    - {id: no-client-certificate, reason: made-public, was: {mutual_authentication.mode: verify}, if: {mutual_authentication.mode: {none: verify}},
      text: it no longer verifies client certificates}
    - {id: oidc-optional, reason: made-public, was: {default_action.authenticate_oidc.on_unauthenticated_request: [authenticate, deny]},
      if: {default_action.authenticate_oidc.on_unauthenticated_request: allow},
      text: '`on_unauthenticated_request` lets callers through who have not signed in'}
    - {id: cognito-optional, reason: made-public, was: {default_action.authenticate_cognito.on_unauthenticated_request: [authenticate, deny]},
      if: {default_action.authenticate_cognito.on_unauthenticated_request: allow},
      text: '`on_unauthenticated_request` lets callers through who have not signed in'}
    - {id: no-token, reason: made-public, was: {default_action.type: jwt-validation}, if: {count(default_action.type): 1, default_action.type: forward},
      text: it forwards requests without validating a token}
  refers:
    - {to: load_balancer_arn, kinds: [load-balancer], same_region: true}
    - {to: certificate_arn, kinds: [certificate], same_region: true}
    - {to: default_action.target_group_arn, kinds: [target-group], same_region: true}
    - {to: default_action.forward.target_group.arn, kinds: [target-group], same_region: true}

aws_lb_listener_certificate:
  aliases: [aws_alb_listener_certificate]
  name: {scope: global, attributes: [listener_arn, certificate_arn], second_creation: overwrites}
  access: none
  refers:
    - {to: listener_arn, kinds: [listener], same_region: true}
    - {to: certificate_arn, kinds: [certificate], same_region: true}

aws_lb_listener_rule:
  aliases: [aws_alb_listener_rule]
  access: grant
  access_sentences:
    - {may_be: public,
       text: "Adds a listener rule[~ ({action.type})][ for host {condition.host_header.values}][ at path {condition.path_pattern.values}]"}
  harms:
    - {reason: service-stopped, subject: Traffic, change: {down: [[forward], [fixed-response]]}, paths: ["*action.type"]}
    - {reason: service-disrupted, subject: "{} will send its traffic elsewhere", change: {loses: [arn, target_group_arn]}, paths: [.action]}
    - {reason: service-disrupted, subject: "{} will|will match different requests", change: {loses: [values]}, paths: [.condition]}
  constraints:
    - {id: too-many-paths, if: {count(condition.path_pattern.values): {above: 5}}, text: "a rule's conditions can have at most five `values`"}
    - {id: oidc-optional, reason: made-public, was: {action.authenticate_oidc.on_unauthenticated_request: [authenticate, deny]},
      if: {action.authenticate_oidc.on_unauthenticated_request: allow}, text: '`on_unauthenticated_request` lets callers through who have not signed in'}
    - {id: cognito-optional, reason: made-public, was: {action.authenticate_cognito.on_unauthenticated_request: [authenticate, deny]},
      if: {action.authenticate_cognito.on_unauthenticated_request: allow}, text: '`on_unauthenticated_request` lets callers through who have not signed in'}
    - {id: no-token, reason: made-public, was: {action.type: jwt-validation}, if: {count(action.type): 1, action.type: forward},
      text: it forwards requests without validating a token}
  refers:
    - {to: listener_arn, kinds: [listener], same_region: true}
    - {to: action.target_group_arn, kinds: [target-group], same_region: true}
    - {to: action.forward.target_group.arn, kinds: [target-group], same_region: true}

aws_lb_ssl_negotiation_policy: {access: none}

aws_lb_target_group:
  aliases: [aws_alb_target_group]
  name: {scope: region, attributes: [name], second_creation: fails}
  id_repeats: arn
  access: none
  harms:
    - {reason: service-disrupted, subject: "{} gets|get a different health check", change: changes, paths: [health_check.port, health_check.protocol]}
  constraints:
    - {id: check-timeout, each: health_check, if: {.protocol: [HTTP, HTTPS], interval: {above: 0}, timeout: {not: {below: interval}}},
      text: "the health check's `timeout` must be below its `interval`"}
    - {id: cookie-on-tcp, each: stickiness, if: {.protocol: [TCP, UDP, TCP_UDP, TLS], enabled: true, type: [lb_cookie, app_cookie]},
      text: "`stickiness` by cookie needs the protocol HTTP or HTTPS"}
    - {id: cookie-name, if: {stickiness.enabled: true, stickiness.type: app_cookie, stickiness.cookie_name: unset},
      text: "stickiness by app_cookie needs a `cookie_name`"}
  refers:
    - {to: vpc_id, kinds: [vpc]}

aws_lb_target_group_attachment:
  aliases: [aws_alb_target_group_attachment]
  name:
    scope: global
    attributes: [target_group_arn, target_id, port, availability_zone, quic_server_id]
    defaults: {port: "", availability_zone: "", quic_server_id: ""}
    second_creation: overwrites
  access: grant
  access_sentences:
    - {may_be: public, text: "<The target group> gets|get a new target[, {target_id}][, on port {port}]"}
  needs:
    - {id: traffic, groups: target_id>aws_instance.vpc_security_group_ids, to: target_group_arn, ports: [port, target_group_arn>aws_lb_target_group.port],
      who: target_id>aws_instance}
    - {id: function, service: elasticloadbalancing.amazonaws.com, source: target_group_arn>aws_lb_target_group.arn, to: target_id, type: aws_lambda_function,
      actions: [lambda:InvokeFunction], who: target_group_arn>aws_lb_target_group, verb: invoke}
  refers:
    - {to: target_group_arn, kinds: [target-group], same_region: true}
    - {to: target_id, kinds: [instance]}

aws_lb_trust_store:
  name: {scope: region, attributes: [name], second_creation: either}
  access: either

aws_lb_trust_store_revocation: {access: limits}

aws_load_balancer_backend_server_policy:
  name: {scope: region, attributes: [load_balancer_name, instance_port], second_creation: overwrites}
  access: attributes

aws_load_balancer_listener_policy:
  name: {scope: region, attributes: [load_balancer_name, load_balancer_port], second_creation: overwrites}
  access: attributes

aws_load_balancer_policy: {access: attributes}
aws_proxy_protocol_policy: {access: none}
