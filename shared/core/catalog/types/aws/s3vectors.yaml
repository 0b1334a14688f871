aws_s3vectors_index:
  name: {scope: region, attributes: [vector_bucket_name, index_name], second_creation: fails}
  access: none
  deletion:
    remains:
      - {data: lost, text: its vectors go with it}

aws_s3vectors_vector_bucket:
  name: {scope: region, attributes: [vector_bucket_name], second_creation: fails}
  access: none
  deletion:
    fails:
      - {because: contents, if: {force_destroy: unset}}
    remains:
      - {if: {force_destroy: true}, data: lost, text: its indexes go with it}
      - {if: {force_destroy: unset}, data: recoverable, text: "its indexes, because only an empty bucket is deleted"}

aws_s3vectors_vector_bucket_policy:
  name: {scope: global, attributes: [vector_bucket_arn], second_creation: overwrites}
  access: either
  constraints:
    - {id: open-policy, reason: made-public, each: policy.Statement, if: {Effect: Allow, Condition: unset, Principal: '*'},
      text: 'a statement of `policy` allows everybody, without a condition'}
    - {id: open-policy-aws, reason: made-public, each: policy.Statement, if: {Effect: Allow, Condition: unset, Principal.AWS: '*'},
      text: 'a statement of `policy` allows everybody, without a condition'}
