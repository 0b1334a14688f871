aws_directory_service_conditional_forwarder: {access: none}

aws_directory_service_directory:
  access: none
  deletion:
    remains:
      - {data: unknown}

aws_directory_service_log_subscription: {access: none}
aws_directory_service_radius_settings: {access: either}
aws_directory_service_region: {access: none}
aws_directory_service_shared_directory: {access: grant}
aws_directory_service_shared_directory_accepter: {access: grant}
aws_directory_service_trust: {access: grant}
