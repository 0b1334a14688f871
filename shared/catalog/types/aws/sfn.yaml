aws_sfn_activity:
  name: {scope: region, attributes: [name], second_creation: either}
  access: none

aws_sfn_alias: {access: none}

aws_sfn_state_machine:
  name: {scope: region, attributes: [name], second_creation: either}
  id_repeats: arn
  access: attributes
