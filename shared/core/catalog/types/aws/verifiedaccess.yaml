aws_verifiedaccess_endpoint: {access: grant}
aws_verifiedaccess_group: {access: either}
aws_verifiedaccess_instance: {access: none}

aws_verifiedaccess_instance_logging_configuration:
  name: {scope: global, attributes: [verifiedaccess_instance_id], second_creation: overwrites}
  access: attributes

aws_verifiedaccess_instance_trust_provider_attachment: {access: either}
aws_verifiedaccess_trust_provider: {access: either}
