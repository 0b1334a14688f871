aws_kms_alias:
  name: {scope: region, attributes: [name], second_creation: fails}
  results: {id: "{name}", arn: "arn:{partition}:kms:{region}:{account}:{name}"}
  access: none
  refers:
    - {to: target_key_id, kinds: [key], same_region: true}

aws_kms_ciphertext: {access: none}
aws_kms_custom_key_store: {access: attributes}

aws_kms_external_key:
  results: {id: "{generated}", arn: "arn:{partition}:kms:{region}:{account}:key/{id}"}
  access: attributes
  access_rules: {attributes: {policy: {document: default}}}
  unset: [policy]
  # https://docs.aws.amazon.com/kms/latest/developerguide/resource-limits.html
  policy_size: {attribute: policy, max: 32768, unit: bytes}
  deletion:
    remains:
      - {if: {deletion_window_in_days: set}, data: recoverable, text: "recoverable for {deletion_window_in_days} days"}
      - {if: {deletion_window_in_days: unset}, data: recoverable, text: recoverable for 30 days}

aws_kms_grant:
  access: grant
  access_rules:
    targets: [constraints, grantee_principal, key_id, operations, retiring_principal]
    harmless: [grant_creation_tokens, grant_id, grant_token, name, retire_on_delete]

aws_kms_key:
  noun: KMS key
  results: {key_id: "{generated}", id: "{key_id}", arn: "arn:{partition}:kms:{region}:{account}:key/{key_id}"}
  access: attributes
  access_rules: {attributes: {policy: {document: default}}}
  unset: [policy]
  # https://docs.aws.amazon.com/kms/latest/developerguide/resource-limits.html
  policy_size: {attribute: policy, max: 32768, unit: bytes}
  deletion:
    remains:
      - {if: {deletion_window_in_days: set}, data: recoverable, text: "recoverable for {deletion_window_in_days} days"}
      - {if: {deletion_window_in_days: unset}, data: recoverable, text: recoverable for 30 days}
  resource_policy: {attribute: policy, set_by: [aws_kms_key_policy, key_id], bypassed_by: [aws_kms_grant, key_id], is_required: true,
    default: '{"Statement": {"Effect": "Allow", "Principal": {"AWS": "arn:aws:iam::own:root"}, "Action": "kms:*"}}'}
  constraints:
    - {id: lockout, if: {policy: {fault: key-lockout}}, text: "the `policy` lets nobody change it again",
      fix: "Allow kms:PutKeyPolicy to the account or to an administrator."}
    - {id: principal, if: {policy.Statement.Principal.AWS: {matches: '^arn:.*(\*|:group/)|^arn:[^:]+:iam:::|^[^:]+\.amazonaws\.com$|^\d{1,11}$'}},
      text: "an AWS `Principal` must be an account, a role or a user, without wildcards in its ARN"}
    - {id: no-action, each: policy.Statement, if: {Effect: set, NotAction: unset, Action: unset}, text: "each statement needs an `Action`"}

aws_kms_key_policy:
  name: {scope: global, attributes: [key_id], second_creation: overwrites}
  access: part
  access_rules: {targets: [key_id], attributes: {policy: {document: default}}, harmless: [bypass_policy_lockout_safety_check]}
  # https://docs.aws.amazon.com/kms/latest/developerguide/resource-limits.html
  policy_size: {attribute: policy, max: 32768, unit: bytes}
  constraints:
    - {id: lockout, if: {policy: {fault: key-lockout}}, text: "the `policy` lets nobody change it again",
      fix: "Allow kms:PutKeyPolicy to the account or to an administrator."}
  refers:
    - {to: key_id, kinds: [key], needed: perhaps}

aws_kms_replica_external_key:
  access: attributes
  access_rules: {attributes: {policy: {document: default}}}
  unset: [policy]
  # https://docs.aws.amazon.com/kms/latest/developerguide/resource-limits.html
  policy_size: {attribute: policy, max: 32768, unit: bytes}
  deletion:
    remains:
      - {if: {deletion_window_in_days: set}, data: recoverable, text: "recoverable for {deletion_window_in_days} days"}
      - {if: {deletion_window_in_days: unset}, data: recoverable, text: recoverable for 30 days}

aws_kms_replica_key:
  results: {key_id: "{generated}", id: "{key_id}", arn: "arn:{partition}:kms:{region}:{account}:key/{key_id}"}
  access: attributes
  access_rules: {attributes: {policy: {document: default}}}
  unset: [policy]
  # https://docs.aws.amazon.com/kms/latest/developerguide/resource-limits.html
  policy_size: {attribute: policy, max: 32768, unit: bytes}
  deletion:
    remains:
      - {if: {deletion_window_in_days: set}, data: recoverable, text: "recoverable for {deletion_window_in_days} days"}
      - {if: {deletion_window_in_days: unset}, data: recoverable, text: recoverable for 30 days}
