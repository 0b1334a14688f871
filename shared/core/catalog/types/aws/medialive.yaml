aws_medialive_channel: {access: attributes}

aws_medialive_input:
  access: attributes
  constraints:
    - {id: public-endpoint, reason: made-public, severity: medium, was: {vpc.subnet_ids: set}, if: {vpc.subnet_ids: unset},
      text: 'without `vpc`, the input gets public addresses'}

aws_medialive_input_security_group: {access: grant}
aws_medialive_multiplex: {access: none}
aws_medialive_multiplex_program: {access: none}
