aws_app_cookie_stickiness_policy: {access: none}

aws_elb:
  noun: load balancer
  name: {scope: region, attributes: [name], second_creation: either}
  access: exposes
  access_sentences:
    - {if: {internal: false}, grade: public, claim: public-balancer, text: <The load balancer> is reachable from the internet}
    - {if: {internal: true}, grade: further-actions, claim: internal-balancer, text: "Creates an internal load balancer[, {name}]"}
    - {may_be: public, claim: balancer, text: "Creates a load balancer[ {name}], which is public unless `internal` is set"}
  harms:
    - {reason: safeguard-removed, subject: Encryption, change: {down: [[HTTPS, TLS, SSL], [HTTP, TCP]]}, paths: [lb_protocol]}
    - {reason: safeguard-removed, subject: Redundancy, change: fewer, paths: [.availability_zones, .subnets]}
    - {reason: service-stopped, subject: Load balancing, change: fewer, paths: [.instances, .listener]}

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
    - {if: {internal: false}, grade: public, claim: public-balancer, text: <The load balancer> is reachable from the internet}
    - {if: {internal: true}, grade: further-actions, claim: internal-balancer, text: "Creates an internal load balancer[, {name}]"}
    - {may_be: public, claim: balancer, text: "Creates a load balancer[ {name}], which is public unless `internal` is set"}
  harms:
    - {reason: safeguard-removed, subject: Redundancy, change: fewer, paths: [.subnets]}
  deletion:
    fails:
      - {because: protected, if: {enable_deletion_protection: true}}

aws_lb_cookie_stickiness_policy: {access: none}

aws_lb_listener:
  aliases: [aws_alb_listener]
  name: {scope: global, attributes: [load_balancer_arn, port], second_creation: either}
  id_repeats: arn
  access: grant
  access_sentences:
    - {if: {default_action.type: redirect}, may_be: public,
       text: "<The load balancer> redirects requests[ on port {port}][ to port {default_action.redirect.port}]"}
    - {may_be: public, text: "<The load balancer> accepts[ {protocol}] traffic[ on port {port}][, with action {default_action.type}]"}
  harms:
    - {reason: safeguard-removed, subject: Encryption, change: {down: [[HTTPS, TLS, SSL], [HTTP, TCP]]}, paths: [.protocol]}
    - {reason: service-stopped, subject: Traffic, change: {down: [[forward], [fixed-response]]}, paths: ["*action.type"]}
    - {reason: service-disrupted, subject: "{} will send its traffic elsewhere", change: {loses: [arn, target_group_arn]}, paths: [.default_action]}
    - {reason: service-disrupted, subject: "{} will match different requests", change: changes, paths: [.port]}

aws_lb_listener_certificate:
  aliases: [aws_alb_listener_certificate]
  name: {scope: global, attributes: [listener_arn, certificate_arn], second_creation: overwrites}
  access: none

aws_lb_listener_rule:
  aliases: [aws_alb_listener_rule]
  access: grant
  access_sentences:
    - {may_be: public,
       text: "Adds a listener rule[ ({action.type})][ for host {condition.host_header.values}][ at path {condition.path_pattern.values}]"}
  harms:
    - {reason: service-stopped, subject: Traffic, change: {down: [[forward], [fixed-response]]}, paths: ["*action.type"]}
    - {reason: service-disrupted, subject: "{} will send its traffic elsewhere", change: {loses: [arn, target_group_arn]}, paths: [.action]}
    - {reason: service-disrupted, subject: "{} will match different requests", change: {loses: [values]}, paths: [.condition]}

aws_lb_ssl_negotiation_policy: {access: none}

aws_lb_target_group:
  aliases: [aws_alb_target_group]
  name: {scope: region, attributes: [name], second_creation: fails}
  id_repeats: arn
  access: none
  harms:
    - {reason: service-disrupted, subject: "{} gets a different health check", change: changes, paths: [health_check.port, health_check.protocol]}

aws_lb_target_group_attachment:
  aliases: [aws_alb_target_group_attachment]
  name:
    scope: global
    attributes: [target_group_arn, target_id, port, availability_zone, quic_server_id]
    defaults: {port: "", availability_zone: "", quic_server_id: ""}
    second_creation: overwrites
  access: grant
  access_sentences:
    - {may_be: public, text: "<The target group> gets a new target[, {target_id}][, on port {port}]"}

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
