aws_mwaa_environment:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: attributes
  unset: [service_role_arn]
  deletion:
    remains:
      - {data: unknown}
  constraints:
    - {id: public-and-private, reason: made-public, severity: medium, was: {webserver_access_mode: PRIVATE_ONLY},
      if: {webserver_access_mode: PUBLIC_AND_PRIVATE}, text: its web server also becomes reachable from the internet}
