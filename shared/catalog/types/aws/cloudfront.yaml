aws_cloudfront_anycast_ip_list: {access: none, keeps_manual_approval: true}

aws_cloudfront_cache_policy:
  name: {scope: account, attributes: [name], second_creation: fails}
  access: none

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
    - {reason: service-disrupted, subject: "{} will match different requests", change: {loses: []}, paths: [.aliases]}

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

aws_cloudfront_multitenant_distribution: {access: exposes, keeps_manual_approval: true}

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
