aws_cloudfront_anycast_ip_list: {access: none, keeps_manual_approval: true}

aws_cloudfront_cache_policy:
  name: {scope: account, attributes: [name], second_creation: fails}
  access: none
  constraints:
    - {id: key-without-cache, if: {max_ttl: 0, parameters_in_cache_key_and_forwarded_to_origin.headers_config.header_behavior: whitelist},
      text: "a policy that caches nothing takes no headers", fix: "Forward them with an origin request policy."}

aws_cloudfront_connection_function: {access: either, keeps_manual_approval: true}
aws_cloudfront_connection_group: {access: exposes, keeps_manual_approval: true}
aws_cloudfront_continuous_deployment_policy: {access: none}

aws_cloudfront_distribution:
  results: {id: "{generated}", arn: "arn:{partition}:cloudfront::{account}:distribution/{id}", domain_name: "{generated}.cloudfront.net"}
  access: exposes
  access_sentences:
    - {may_be: public, text: "Serves[ {origin.domain_name}] on the internet through CloudFront[, as {aliases}]"}
  harms:
    - {reason: service-stopped, subject: Domain names, change: fewer, paths: [.aliases]}
    - {reason: access-lost, subject: "{} blocks countries", change: {down: [[none], [blacklist, whitelist]]}, paths: [restriction_type]}
    - {reason: access-lost, subject: "{} no longer signs its requests to an origin", change: emptied, paths: [origin_access_control_id]}
    - {reason: service-disrupted, subject: "{} will send its traffic elsewhere", change: {loses: [domain_name, origin_path]}, paths: [.origin]}
    - {reason: service-disrupted, subject: "{} will send its traffic elsewhere", change: {loses: []}, paths: [target_origin_id]}
    - {reason: service-disrupted, subject: "{} will|will match different requests", change: {loses: []}, paths: [.aliases]}
  constraints:
    - {id: certificate-region, if: {viewer_certificate.acm_certificate_arn: {all: [{matches: '^arn:aws:acm:'}, {not: {matches: ':us-east-1:'}}]}},
      text: "`acm_certificate_arn` must name a certificate in us-east-1"}
    - {id: aliases-without-certificate, if: {viewer_certificate.acm_certificate_arn: unset, viewer_certificate.iam_certificate_id: unset, aliases: set},
      text: "`aliases` need a certificate of your own"}
    - {id: regional-firewall, if: {web_acl_id: {matches: ':wafv2:.*:regional/'}}, text: "`web_acl_id` must name a web ACL with the scope CLOUDFRONT"}
    - {id: unknown-origin, if: {count(origin_group): 0, default_cache_behavior.target_origin_id: {not: {among: origin.origin_id}}},
      text: "the default `target_origin_id` names no origin"}
    - {id: unknown-path-origin, if: {count(origin_group): 0, ordered_cache_behavior.target_origin_id: {not: {among: origin.origin_id}}},
      text: "a path's `target_origin_id` names no origin"}
    - {id: origin-url, if: {origin.domain_name: {matches: '[/:]'}}, text: "an origin's `domain_name` takes a host, without scheme, port or path"}
    - {id: edge-function, if: {default_cache_behavior.lambda_function_association.lambda_arn: {not: {matches: ':us-east-1:.*:function:[^:]+:\d+$'}}},
      text: "`lambda_arn` must name a numbered version of a function in us-east-1"}
    - {id: no-client-certificate, reason: made-public, was: {viewer_mtls_config.mode: required}, if: {viewer_mtls_config.mode: {none: required}},
      text: viewers no longer need a client certificate}
    - {id: policy-and-forwarding, if: {default_cache_behavior.cache_policy_id: set, default_cache_behavior.forwarded_values: set},
      text: "a behavior with a `cache_policy_id` takes no `forwarded_values`"}
    - {id: ttl-order, if: {default_cache_behavior.cache_policy_id: unset, default_cache_behavior.default_ttl: {above: default_cache_behavior.max_ttl}},
      text: "`default_ttl` cannot exceed `max_ttl`"}
    - {id: website-origin, each: origin, if: {domain_name: {matches: '\.s3-website[.-]'}, custom_origin_config.origin_protocol_policy: https-only},
      text: "an S3 website answers no HTTPS, so its `origin` must be http-only"}
    - {id: origin-timeout, if: {origin.custom_origin_config.origin_read_timeout: {above: 120}}, severity: medium,
      text: "an `origin_read_timeout` above 120 seconds needs a higher quota"}
  refers:
    - {to: viewer_certificate.acm_certificate_arn, kinds: [certificate]}
    - {to: web_acl_id, kinds: [web-acl]}
    - {to: logging_config.bucket, kinds: [bucket]}
    - {to: default_cache_behavior.lambda_function_association.lambda_arn, kinds: [function]}
    - {to: ordered_cache_behavior.lambda_function_association.lambda_arn, kinds: [function]}

aws_cloudfront_distribution_tenant: {access: exposes, keeps_manual_approval: true}
aws_cloudfront_field_level_encryption_config: {access: none}

aws_cloudfront_field_level_encryption_profile:
  name: {scope: account, attributes: [name], second_creation: fails}
  access: attributes

aws_cloudfront_function:
  name: {scope: account, attributes: [name], second_creation: fails}
  access: none

aws_cloudfront_key_group:
  name: {scope: account, attributes: [name], second_creation: fails}
  access: grant

aws_cloudfront_key_value_store:
  name: {scope: account, attributes: [name], second_creation: fails}
  access: none
  deletion:
    remains:
      - {data: unknown}

aws_cloudfront_monitoring_subscription:
  name: {scope: global, attributes: [distribution_id], second_creation: either}
  access: none

aws_cloudfront_multitenant_distribution:
  access: exposes
  keeps_manual_approval: true
  constraints:
    - {id: unsigned-default, reason: made-public, was: {default_cache_behavior.trusted_key_groups.enabled: true},
      if: {default_cache_behavior.trusted_key_groups.enabled: {none: true}}, text: '`default_cache_behavior` no longer asks viewers for a signed URL or cookie'}
    - {id: unsigned-paths, reason: made-public, was: {cache_behavior.trusted_key_groups.enabled: true},
      if: {count(cache_behavior): {above: 0}, cache_behavior.trusted_key_groups.enabled: {none: true}},
      text: '`cache_behavior` no longer asks viewers for a signed URL or cookie'}

aws_cloudfront_origin_access_control:
  name: {scope: account, attributes: [name], second_creation: fails}
  access: grant
  access_sentences:
    - {grade: further-actions, text: "Lets CloudFront sign its requests to[ {origin_access_control_origin_type}] origins"}

aws_cloudfront_origin_access_identity:
  results: {id: "{generated}", iam_arn: "arn:{partition}:iam::cloudfront:user/CloudFront Origin Access Identity {id}"}
  access: grant
  access_sentences:
    - {grade: further-actions, text: Creates a CloudFront origin access identity}

aws_cloudfront_origin_request_policy:
  name: {scope: account, attributes: [name], second_creation: fails}
  access: none

aws_cloudfront_public_key: {access: grant}

aws_cloudfront_realtime_log_config:
  name: {scope: account, attributes: [name], second_creation: fails}
  access: attributes

aws_cloudfront_response_headers_policy:
  name: {scope: account, attributes: [name], second_creation: fails}
  access: attributes

aws_cloudfront_trust_store: {access: either, keeps_manual_approval: true}
aws_cloudfront_vpc_origin: {access: grant}
