aws_synthetics_canary:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: attributes
  harms:
    - {reason: monitoring-reduced, subject: Health checks, change: deleted}

aws_synthetics_group:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: none

aws_synthetics_group_association: {access: none}
