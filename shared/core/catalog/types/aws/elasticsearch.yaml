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
  constraints:
    - {id: public-endpoint, reason: made-public, was: {vpc_options.subnet_ids: set}, if: {vpc_options.subnet_ids: unset},
      text: 'without `vpc_options`, the domain gets an endpoint on the internet'}
    - {id: no-access-control, reason: made-public, was: {advanced_security_options.enabled: true}, if: {advanced_security_options.enabled: unset},
      text: 'without `advanced_security_options`, callers no longer sign in to the domain'}

aws_elasticsearch_domain_policy:
  name: {scope: region, attributes: [domain_name], second_creation: overwrites}
  access: part
  access_rules: {targets: [domain_name], attributes: {access_policies: {document: default}}}

aws_elasticsearch_domain_saml_options:
  name: {scope: region, attributes: [domain_name], second_creation: overwrites}
  access: either

aws_elasticsearch_vpc_endpoint: {access: grant}
