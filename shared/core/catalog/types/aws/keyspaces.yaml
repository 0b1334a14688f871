aws_keyspaces_keyspace:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: none
  deletion:
    remains:
      - {data: unknown}

aws_keyspaces_table:
  name: {scope: region, attributes: [keyspace_name, table_name], second_creation: fails}
  access: none
  harms:
    - {reason: safeguard-removed, subject: Retention of expired items, change: turned-on, paths: [ttl.status]}
  deletion:
    remains:
      - {data: unknown}
