aws_medialive_channel: {access: attributes}
aws_medialive_input: {access: attributes}
aws_medialive_input_security_group: {access: grant}
aws_medialive_multiplex: {access: none}
aws_medialive_multiplex_program: {access: none}
