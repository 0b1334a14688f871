aws_docdbelastic_cluster:
  access: attributes
  deletion:
    remains:
      - {data: unknown}
