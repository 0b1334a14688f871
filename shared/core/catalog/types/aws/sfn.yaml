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
  needs:
    - {id: role, service: states.amazonaws.com, to: role_arn, type: aws_iam_role, actions: [sts:AssumeRole], verb: assume}
    - {id: function, role: role_arn, to: definition.States.*.Resource, type: aws_lambda_function, actions: [lambda:InvokeFunction], verb: invoke}
    - {id: named-function, role: role_arn, to: definition.States.*.*.FunctionName, type: aws_lambda_function, by_name: true, actions: [lambda:InvokeFunction],
      verb: invoke}
  refers:
    - {to: role_arn, kinds: [role], needed: to-run}
    - {to: logging_configuration.log_destination, kinds: [log-group], same_region: true}
