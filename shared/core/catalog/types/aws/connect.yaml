aws_connect_bot_association: {access: grant}
aws_connect_contact_flow: {access: none}
aws_connect_contact_flow_module: {access: none}
aws_connect_hours_of_operation: {access: none}

aws_connect_instance:
  access: none
  unset: [service_role]
  deletion:
    remains:
      - {data: unknown}

aws_connect_instance_storage_config: {access: none}
aws_connect_lambda_function_association: {access: grant}
aws_connect_phone_number: {access: none}
aws_connect_phone_number_contact_flow_association: {access: none}
aws_connect_queue: {access: none}
aws_connect_quick_connect: {access: none}
aws_connect_routing_profile: {access: none}
aws_connect_security_profile: {access: either}
aws_connect_user: {access: grant}
aws_connect_user_hierarchy_group: {access: none}
aws_connect_user_hierarchy_structure: {access: none}
aws_connect_vocabulary: {access: none}
