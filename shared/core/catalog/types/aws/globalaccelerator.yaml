aws_globalaccelerator_accelerator: {access: exposes}
aws_globalaccelerator_cross_account_attachment: {access: grant}
aws_globalaccelerator_custom_routing_accelerator: {access: exposes}
aws_globalaccelerator_custom_routing_endpoint_group: {access: grant}
aws_globalaccelerator_custom_routing_listener: {access: grant}

aws_globalaccelerator_endpoint_group:
  access: grant
  harms:
    - {reason: service-disrupted, subject: "{} will send its traffic elsewhere", change: {loses: [endpoint_id]}, paths: [.endpoint_configuration]}

aws_globalaccelerator_listener: {access: grant}
