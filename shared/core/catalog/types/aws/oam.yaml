aws_oam_link: {access: grant}
aws_oam_sink: {access: none}

aws_oam_sink_policy:
  name: {scope: global, attributes: [sink_identifier], second_creation: overwrites}
  access: either
  constraints:
    - {id: open-policy, reason: made-public, each: policy.Statement, if: {Effect: Allow, Condition: unset, Principal: '*'},
      text: 'a statement of `policy` allows everybody, without a condition'}
    - {id: open-policy-aws, reason: made-public, each: policy.Statement, if: {Effect: Allow, Condition: unset, Principal.AWS: '*'},
      text: 'a statement of `policy` allows everybody, without a condition'}
