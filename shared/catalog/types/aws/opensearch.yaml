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
