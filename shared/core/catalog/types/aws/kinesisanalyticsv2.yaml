aws_kinesisanalyticsv2_application:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: attributes
  deletion:
    remains:
      - {data: unknown}

aws_kinesisanalyticsv2_application_snapshot:
  access: none
  deletion:
    remains:
      - {data: lost, text: a snapshot cannot be recovered}
