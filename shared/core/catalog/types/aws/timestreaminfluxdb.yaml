aws_timestreaminfluxdb_db_cluster:
  access: attributes
  deletion:
    remains:
      - {data: unknown}

aws_timestreaminfluxdb_db_instance:
  access: attributes
  deletion:
    remains:
      - {data: unknown}
