aws_s3control_access_grant: {access: grant}

aws_s3control_access_grants_instance:
  name: {scope: region, attributes: [], second_creation: either}
  access: grant

aws_s3control_access_grants_instance_resource_policy:
  name: {scope: region, attributes: [], second_creation: overwrites}
  access: either
  constraints:
    - {id: open-policy, reason: made-public, each: policy.Statement, if: {Effect: Allow, Condition: unset, Principal: '*'},
      text: 'a statement of `policy` allows everybody, without a condition'}
    - {id: open-policy-aws, reason: made-public, each: policy.Statement, if: {Effect: Allow, Condition: unset, Principal.AWS: '*'},
      text: 'a statement of `policy` allows everybody, without a condition'}

aws_s3control_access_grants_location: {access: grant}

aws_s3control_access_point_policy:
  name: {scope: global, attributes: [access_point_arn], second_creation: overwrites}
  access: part
  access_rules: {targets: [access_point_arn], attributes: {policy: {document: nothing}}, harmless: [has_public_access_policy]}

aws_s3control_bucket:
  access: none
  unset: [public_access_block_enabled]
  deletion:
    remains:
      - {data: unknown}

aws_s3control_bucket_lifecycle_configuration:
  name: {scope: global, attributes: [bucket], second_creation: overwrites}
  access: none
  setting_of: {attribute: bucket}

aws_s3control_bucket_policy:
  name: {scope: global, attributes: [bucket], second_creation: overwrites}
  access: part
  access_rules: {targets: [bucket], attributes: {policy: {document: nothing}}}

aws_s3control_directory_bucket_access_point_scope: {access: either}

aws_s3control_multi_region_access_point:
  access: exposes
  constraints:
    - {id: block-public-acls-off, reason: made-public, was: {details.public_access_block.block_public_acls: true},
      if: {details.public_access_block.block_public_acls: false}, text: '`block_public_acls` no longer blocks public access'}
    - {id: block-public-policy-off, reason: made-public, was: {details.public_access_block.block_public_policy: true},
      if: {details.public_access_block.block_public_policy: false}, text: '`block_public_policy` no longer blocks public access'}
    - {id: ignore-public-acls-off, reason: made-public, was: {details.public_access_block.ignore_public_acls: true},
      if: {details.public_access_block.ignore_public_acls: false}, text: '`ignore_public_acls` no longer blocks public access'}
    - {id: restrict-public-buckets-off, reason: made-public, was: {details.public_access_block.restrict_public_buckets: true},
      if: {details.public_access_block.restrict_public_buckets: false}, text: '`restrict_public_buckets` no longer blocks public access'}

aws_s3control_multi_region_access_point_policy:
  access: either
  constraints:
    - {id: open-policy, reason: made-public, each: details.policy.Statement, if: {Effect: Allow, Condition: unset, Principal: '*'},
      text: 'a statement of `policy` allows everybody, without a condition'}
    - {id: open-policy-aws, reason: made-public, each: details.policy.Statement, if: {Effect: Allow, Condition: unset, Principal.AWS: '*'},
      text: 'a statement of `policy` allows everybody, without a condition'}

aws_s3control_object_lambda_access_point: {access: exposes}

aws_s3control_object_lambda_access_point_policy:
  name: {scope: region, attributes: [name], second_creation: overwrites}
  access: part
  access_rules: {targets: [account_id, name], attributes: {policy: {document: nothing}}, harmless: [has_public_access_policy]}

aws_s3control_storage_lens_configuration:
  name: {scope: region, attributes: [config_id], second_creation: overwrites}
  access: none
