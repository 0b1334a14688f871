aws_qldb_ledger:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: attributes
  deletion:
    fails:
      - {because: protected, if: {deletion_protection: true}}
    remains:
      - {data: unknown}

aws_qldb_stream: {access: attributes}
