aws_controltower_baseline: {access: either}

aws_controltower_control:
  name: {scope: global, attributes: [control_identifier, target_identifier], second_creation: either}
  access: limits

aws_controltower_landing_zone: {access: either}
