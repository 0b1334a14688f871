aws_opensearch_application: {access: exposes, keeps_manual_approval: true}
aws_opensearch_authorize_vpc_endpoint_access: {access: grant}

aws_opensearch_domain:
  same_object_as: aws_elasticsearch_domain
  results: {arn: "arn:{partition}:es:{region}:{account}:domain/{domain_name}", endpoint: "{generated}"}
  access: attributes
  access_rules: {attributes: {access_policies: {document: default}}}
  unset: [access_policies]
  harms:
    - {reason: service-disrupted, subject: Major upgrade, change: upgrade, paths: [.engine_version]}
  deletion:
    remains:
      - {data: unknown}
  constraints:
    - {id: subnets-without-zones, if: {cluster_config.zone_awareness_enabled: unset, count(vpc_options.subnet_ids): {above: 1}},
      text: "several `subnet_ids` need `zone_awareness_enabled`"}
    - {id: public-endpoint, reason: made-public, was: {vpc_options.subnet_ids: set}, if: {vpc_options.subnet_ids: unset},
      text: 'without `vpc_options`, the domain gets an endpoint on the internet'}
    - {id: no-access-control, reason: made-public, was: {advanced_security_options.enabled: true}, if: {advanced_security_options.enabled: unset},
      text: 'without `advanced_security_options`, callers no longer sign in to the domain'}

aws_opensearch_domain_policy:
  same_object_as: aws_elasticsearch_domain_policy
  access: part
  access_rules: {targets: [domain_name], attributes: {access_policies: {document: default}}}

aws_opensearch_domain_saml_options:
  same_object_as: aws_elasticsearch_domain_saml_options
  access: either

aws_opensearch_inbound_connection_accepter: {access: grant}
aws_opensearch_outbound_connection: {access: grant}
aws_opensearch_package: {access: none}
aws_opensearch_package_association: {access: none}
aws_opensearch_vpc_endpoint: {access: grant}
