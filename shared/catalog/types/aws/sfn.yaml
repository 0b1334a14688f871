aws_sfn_activity:
  name: {scope: region, attributes: [name], second_creation: either}
  results: {id: "arn:{partition}:states:{region}:{account}:activity:{name}"}
  access: none

aws_sfn_alias: {access: none}

aws_sfn_state_machine:
  name: {scope: region, attributes: [name], second_creation: either}
  id_repeats: arn
  results: {name: "{name_prefix?}{generated}", arn: "arn:{partition}:states:{region}:{account}:stateMachine:{name}"}
  access: attributes
