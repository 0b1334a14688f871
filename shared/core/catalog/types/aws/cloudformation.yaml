aws_cloudformation_stack:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: either
  deletion:
    remains:
      - {data: unknown}

aws_cloudformation_stack_instances: {access: either}

aws_cloudformation_stack_set:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: either

aws_cloudformation_stack_set_instance: {access: either}
aws_cloudformation_type: {access: attributes}
