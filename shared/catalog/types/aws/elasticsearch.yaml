aws_elasticsearch_domain:
  name: {scope: region, attributes: [domain_name], second_creation: either}
  results: {arn: "arn:{partition}:es:{region}:{account}:domain/{domain_name}", endpoint: "{generated}"}
  access: attributes
  access_rules: {attributes: {access_policies: {document: default}}}
  unset: [access_policies]
  harms:
    - {reason: service-disrupted, subject: Major upgrade, change: upgrade, paths: [.elasticsearch_version]}
  deletion:
    remains:
      - {data: unknown}

aws_elasticsearch_domain_policy:
  name: {scope: region, attributes: [domain_name], second_creation: overwrites}
  access: part
  access_rules: {targets: [domain_name], attributes: {access_policies: {document: default}}}

aws_elasticsearch_domain_saml_options:
  name: {scope: region, attributes: [domain_name], second_creation: overwrites}
  access: either

aws_elasticsearch_vpc_endpoint: {access: grant}
