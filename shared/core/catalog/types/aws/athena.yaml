aws_athena_capacity_reservation: {access: none}

aws_athena_data_catalog:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: none

aws_athena_database:
  name: {scope: region, attributes: [name], second_creation: either}
  access: attributes
  deletion:
    fails:
      - {because: contents, if: {force_destroy: unset}}
    remains:
      - {data: unknown}

aws_athena_named_query: {access: none, deletion: {disposable: true}}

aws_athena_prepared_statement:
  name: {scope: region, attributes: [workgroup, name], second_creation: either}
  access: none
  deletion: {disposable: true}

aws_athena_workgroup:
  name: {scope: region, attributes: [name], second_creation: fails}
  results: {id: "{name}", arn: "arn:{partition}:athena:{region}:{account}:workgroup/{name}"}
  access: attributes
  deletion:
    fails:
      - {because: contents, if: {force_destroy: unset}}
