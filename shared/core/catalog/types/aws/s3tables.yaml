aws_s3tables_namespace:
  name: {scope: global, attributes: [table_bucket_arn, namespace], second_creation: fails}
  access: none

aws_s3tables_table:
  name: {scope: global, attributes: [table_bucket_arn, namespace, name], second_creation: fails}
  access: none
  deletion:
    remains:
      - {data: lost, text: its rows go with it}

aws_s3tables_table_bucket:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: none
  deletion:
    fails:
      - {because: contents, if: {force_destroy: unset}}
    remains:
      - {if: {force_destroy: true}, data: lost, text: its tables go with it}

aws_s3tables_table_bucket_policy:
  name: {scope: global, attributes: [table_bucket_arn], second_creation: overwrites}
  access: part
  access_rules: {targets: [table_bucket_arn], attributes: {resource_policy: {document: nothing}}}

aws_s3tables_table_bucket_replication:
  name: {scope: global, attributes: [table_bucket_arn], second_creation: either}
  access: grant

aws_s3tables_table_policy:
  name: {scope: global, attributes: [table_bucket_arn, namespace, name], second_creation: overwrites}
  access: part
  access_rules: {targets: [name, namespace, table_bucket_arn], attributes: {resource_policy: {document: nothing}}}

aws_s3tables_table_replication:
  name: {scope: global, attributes: [table_arn], second_creation: either}
  access: grant
