aws_ivschat_logging_configuration: {access: none}
aws_ivschat_room: {access: none}
