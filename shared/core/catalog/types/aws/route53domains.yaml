aws_route53domains_delegation_signer_record: {access: attributes}
aws_route53domains_domain: {access: none}

aws_route53domains_registered_domain:
  name: {scope: global, attributes: [domain_name], ignore_case: [domain_name], second_creation: overwrites}
  access: none
  harms:
    - {reason: service-disrupted, subject: "{} will|will point elsewhere", change: {loses: [name]}, paths: [.name_server]}
