aws_timestreamwrite_database:
  name: {scope: region, attributes: [database_name], second_creation: fails}
  access: none

aws_timestreamwrite_table:
  name: {scope: region, attributes: [database_name, table_name], second_creation: fails}
  access: none
  deletion:
    remains:
      - {data: lost, text: its rows go with it}
