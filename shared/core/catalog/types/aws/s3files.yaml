aws_s3files_access_point: {access: grant, keeps_manual_approval: true}

aws_s3files_file_system:
  access: attributes
  keeps_manual_approval: true
  deletion:
    remains:
      - {data: unknown}

aws_s3files_file_system_policy:
  name: {scope: global, attributes: [file_system_id], second_creation: overwrites}
  access: either
  keeps_manual_approval: true
  constraints:
    - {id: open-policy, reason: made-public, each: policy.Statement, if: {Effect: Allow, Condition: unset, Principal: '*'},
      text: 'a statement of `policy` allows everybody, without a condition'}
    - {id: open-policy-aws, reason: made-public, each: policy.Statement, if: {Effect: Allow, Condition: unset, Principal.AWS: '*'},
      text: 'a statement of `policy` allows everybody, without a condition'}

aws_s3files_mount_target: {access: grant, keeps_manual_approval: true}

aws_s3files_synchronization_configuration:
  name: {scope: global, attributes: [file_system_id], second_creation: either}
  access: none
  keeps_manual_approval: true
