aws_mwaa_environment:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: attributes
  unset: [service_role_arn]
  deletion:
    remains:
      - {data: unknown}
