aws_cloudsearch_domain:
  name: {scope: region, attributes: [name], second_creation: either}
  access: attributes
  deletion:
    remains:
      - {data: unknown}

aws_cloudsearch_domain_service_access_policy:
  name: {scope: region, attributes: [domain_name], second_creation: overwrites}
  access: either
