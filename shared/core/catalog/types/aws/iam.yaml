aws_iam_access_key:
  access: grant
  access_rules: {targets: [user, pgp_key], attributes: {status: {closed: [Inactive]}}}
  access_sentences:
    - {may_be: any, claim: credentials, text: Creates credentials for <the user>}
  deletion: {secret_only_in_state: true}

aws_iam_account_alias:
  name: {scope: account, attributes: [], second_creation: either}
  access: none

aws_iam_account_password_policy:
  name: {scope: account, attributes: [], second_creation: overwrites}
  access: either

aws_iam_group:
  name: {scope: account, attributes: [name], ignore_case: [name], second_creation: fails}
  id_repeats: name
  results: {arn: "arn:{partition}:iam::{account}:group{path}{name}"}
  access: object
  access_rules: {targets: [name, path]}

aws_iam_group_membership:
  access: either
  access_rules: {targets: [group, name], attributes: {users: exact}}
  access_sentences:
    - {may_be: any, text: "Adds users[ {users}] to a group[ {group}]"}

aws_iam_group_policies_exclusive:
  name: {scope: account, attributes: [group_name], ignore_case: [group_name], second_creation: overwrites}
  access: either

aws_iam_group_policy:
  name: {scope: account, attributes: [group, name], ignore_case: [group, name], second_creation: overwrites}
  access: part
  access_rules: {targets: [name, name_prefix, group], attributes: {policy: {document: nothing}}}
  # https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_iam-quotas.html
  # The limit is for all inline policies of a group together, so smaller policies can fail too.
  policy_size: {attribute: policy, max: 5120, unit: characters}
  refers:
    - {to: group, kinds: [user-group]}

aws_iam_group_policy_attachment:
  name: {scope: account, attributes: [group, policy_arn], ignore_case: [group], second_creation: overwrites}
  # The plan does not contain the attached policy, which may allow or deny.
  access: either
  access_rules: {targets: [group, policy_arn]}
  refers:
    - {to: group, kinds: [user-group]}
    - {to: policy_arn, kinds: [policy]}

aws_iam_group_policy_attachments_exclusive:
  name: {scope: account, attributes: [group_name], ignore_case: [group_name], second_creation: overwrites}
  access: either

aws_iam_instance_profile:
  name: {scope: account, attributes: [name], ignore_case: [name], second_creation: fails}
  results: {name: "{name_prefix?}{generated}", id: "{name}", arn: "arn:{partition}:iam::{account}:instance-profile{path}{name}"}
  access: object
  access_rules: {targets: [name, name_prefix, path], attributes: {role: grant}}
  access_sentences:
    - {attribute: role, may_be: administrative, text: "<The instance profile> gives|give instances role {role}"}
  harms:
    - {reason: access-lost, subject: "{} loses|lose a role", change: emptied, paths: [.role]}
  refers:
    - {to: role, kinds: [role]}

aws_iam_openid_connect_provider:
  name: {scope: account, attributes: [url], second_creation: fails}
  id_repeats: arn
  results: {arn: "arn:{partition}:iam::{account}:oidc-provider/{https://url}"}
  access: grant
  access_rules: {targets: [url], attributes: {client_id_list: members, thumbprint_list: members}}
  access_sentences:
    - {may_be: any, text: "Adds an OIDC identity provider[, {url}]"}
  harms:
    - {reason: access-lost, subject: "{} no longer accepts the tokens of a client", change: {loses: []}, paths: [.client_id_list]}

aws_iam_organizations_features:
  name: {scope: account, attributes: [], second_creation: either}
  access: grant

aws_iam_outbound_web_identity_federation:
  name: {scope: account, attributes: [], second_creation: either}
  access: grant
  keeps_manual_approval: true

aws_iam_policy:
  name: {scope: account, attributes: [name], ignore_case: [name], second_creation: fails}
  id_repeats: arn
  results: {name: "{name_prefix?}{generated}", arn: "arn:{partition}:iam::{account}:policy{path}{name}"}
  access: part
  access_rules: {targets: [name, name_prefix, path], attributes: {policy: {document: nothing}}, harmless: [attachment_count, delay_after_policy_creation_in_ms]}
  # https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_iam-quotas.html
  policy_size: {attribute: policy, max: 6144, unit: characters}
  constraints:
    - {id: has-principal, if: {count(policy.Statement.Principal): {above: 0}}, text: "an identity's policy cannot have a `Principal`"}
    - {id: no-resource, each: policy.Statement, if: {Action: set, NotResource: unset, Resource: unset}, text: "each statement needs a `Resource`"}
    - {id: resource-no-arn, if: {policy.Statement.Resource: {not: {matches: '^(arn:|\*|\$\{)'}}}, text: "a `Resource` must be an ARN or *"}
    - {id: object-action-on-bucket, each: policy.Statement, if: {Action: {matches: '^s3:(Get|Put|Delete)Object$'}, count(Resource): {above: 0},
      Resource: {none: {matches: '[/*?$]'}}}, severity: medium, text: "object actions need a `Resource` like BUCKET/*"}
    - {id: no-action, each: policy.Statement, if: {Effect: set, NotAction: unset, Action: unset}, text: "each statement needs an `Action`"}
    - {id: bucket-arn, if: {policy.Statement.Resource: {matches: '^arn:[^:]+:s3:::([^/$]*:|arn:|s3:)'}}, severity: medium,
      text: "a `Resource` of S3 takes BUCKET or BUCKET/KEY, so this one matches nothing"}
    - {id: sid, if: {policy.Statement.Sid: {matches: '[^A-Za-z0-9]'}}, text: "a `Sid` can have only letters and digits"}
    - {id: same-sid, if: {policy.Statement.Sid: repeated}, text: "two statements have the same `Sid`"}
    - {id: action-without-service, if: {policy.Statement.Action: {not: {matches: '^\*$|:'}}},
      text: "an `Action` must begin with its service, as in s3:GetObject"}
    - {id: list-on-objects, if: {policy.Statement.Action: "s3:ListBucket", count(policy.Statement.Resource): {above: 0},
      policy.Statement.Resource: {none: {matches: '^[^/]*$|^arn:[^:]+:s3:[^:]'}}}, severity: medium,
      text: "`s3:ListBucket` needs the bucket itself as a `Resource`"}
    - {id: action-without-resource, if: {policy.Statement.Action: ["cloudwatch:PutMetricData", "ec2:DescribeInstances", "ec2:DescribeNetworkInterfaces",
      "ecr:GetAuthorizationToken", "s3:ListAllMyBuckets", "secretsmanager:ListSecrets", "ssm:DescribeParameters",
      "xray:PutTraceSegments"], count(policy.Statement.Resource): {above: 0}, policy.Statement.Resource: {none: {matches: '^(arn:[^:]+:[^:]+:)?[*:]+$'}}},
      severity: medium, text: "an action that names no resource, such as ecr:GetAuthorizationToken, needs the `Resource` *"}
    - {id: key-alias, each: policy.Statement, if: {Action: {matches: '^kms:(Decrypt|Encrypt|GenerateDataKey|Sign)'}, count(Resource): {above: 0},
      Resource: {none: {not: {matches: ':alias/'}}}}, severity: medium, text: "an alias as `Resource` does not allow the use of its key"}
    - {id: other-service, each: policy.Statement, if: {Action: {none: {not: {matches: '^(dynamodb|kms|secretsmanager|sns|sqs):'}}}, count(Action): {above: 0},
      count(Resource): {above: 0}, Resource: {none: {not: {matches: '^arn:[^:]+:(ecs|iam|lambda|logs|s3|ssm):'}}}}, severity: medium,
      text: "a statement's `Resource` belongs to another service than its actions"}
    - {id: wildcard-in-equals, each: policy.Statement, if: {Condition.StringEquals.*: {matches: '.\*$'}}, severity: medium,
      text: "StringEquals takes a * literally, so its `Condition` never holds", fix: "Use StringLike."}
    - {id: tag-value, if: {tags_all.*: {matches: '[,;&()''"!?#%<>*]'}}, text: "the value of a tag can have only letters, digits, spaces and _.:/=+-@"}

aws_iam_policy_attachment:
  access: either
  access_rules: {targets: [policy_arn, name], attributes: {groups: exact, roles: exact, users: exact}}
  refers:
    - {to: policy_arn, kinds: [policy]}
    - {to: roles, kinds: [role]}
    - {to: users, kinds: [user]}
    - {to: groups, kinds: [user-group]}

aws_iam_role:
  former_attributes: [role_last_used]
  name: {scope: account, attributes: [name], ignore_case: [name], second_creation: fails}
  id_repeats: name
  # Policies can depend on the tags of an identity.
  results: {name: "{name_prefix?}{generated}", arn: "arn:{partition}:iam::{account}:role{path}{name}", unique_id: "{generated}"}
  access: object
  access_rules:
    targets: [name, name_prefix, path]
    attributes: {assume_role_policy: {document: nothing}, inline_policy: documents, managed_policy_arns: exact, permissions_boundary: limit, tags: exact,
      tags_all: exact}
    harmless: [force_detach_policies, max_session_duration, role_last_used]
  unset: [inline_policy, managed_policy_arns]
  # https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_iam-quotas.html
  policy_size: {attribute: assume_role_policy, max: 2048, unit: characters, is_quota: true}
  resource_policy: {attribute: assume_role_policy}
  constraints:
    - {id: principal, if: {assume_role_policy.Statement.Principal.AWS: {matches: '^arn:.*(\*|:group/)|^arn:[^:]+:iam:::|^[^:]+\.amazonaws\.com$|^\d{1,11}$'}},
      text: "an AWS `Principal` must be an account, a role or a user, without wildcards in its ARN"}
    - {id: trust-resource, if: {assume_role_policy.Statement.Resource: set}, text: "a trust policy cannot have a `Resource`"}
    - {id: wildcard-in-equals, each: assume_role_policy.Statement, if: {Condition.StringEquals.*: {matches: '.\*$'}}, severity: medium,
      text: "StringEquals takes a * literally, so its `Condition` never holds", fix: "Use StringLike."}
    - {id: federated-action, each: assume_role_policy.Statement,
      if: {Principal.Federated: set, Principal.AWS: unset, Principal.Service: unset, count(Action): {above: 0},
      Action: {none: {matches: 'With|\*|TagSession|SetSourceIdentity'}}},
      text: "a federated principal needs the `Action` sts:AssumeRoleWithWebIdentity or sts:AssumeRoleWithSAML"}
    - {id: tag-value, if: {tags_all.*: {matches: '[,;&()''"!?#%<>*]'}}, text: "the value of a tag can have only letters, digits, spaces and _.:/=+-@"}
  readings: [role_last_used]
  refers:
    - {to: managed_policy_arns, kinds: [policy]}
    - {to: permissions_boundary, kinds: [policy]}

aws_iam_role_policies_exclusive:
  name: {scope: account, attributes: [role_name], ignore_case: [role_name], second_creation: overwrites}
  access: either

aws_iam_role_policy:
  name: {scope: account, attributes: [role, name], ignore_case: [role, name], second_creation: overwrites}
  access: part
  access_rules: {targets: [name, name_prefix, role], attributes: {policy: {document: nothing}}}
  # https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_iam-quotas.html
  # The limit is for all inline policies of a role together, so smaller policies can fail too.
  policy_size: {attribute: policy, max: 10240, unit: characters}
  constraints:
    - {id: has-principal, if: {count(policy.Statement.Principal): {above: 0}}, text: "an identity's policy cannot have a `Principal`"}
    - {id: no-resource, each: policy.Statement, if: {Action: set, NotResource: unset, Resource: unset}, text: "each statement needs a `Resource`"}
    - {id: resource-no-arn, if: {policy.Statement.Resource: {not: {matches: '^(arn:|\*|\$\{)'}}}, text: "a `Resource` must be an ARN or *"}
    - {id: object-action-on-bucket, each: policy.Statement, if: {Action: {matches: '^s3:(Get|Put|Delete)Object$'}, count(Resource): {above: 0},
      Resource: {none: {matches: '[/*?$]'}}}, severity: medium, text: "object actions need a `Resource` like BUCKET/*"}
    - {id: no-action, each: policy.Statement, if: {Effect: set, NotAction: unset, Action: unset}, text: "each statement needs an `Action`"}
    - {id: bucket-arn, if: {policy.Statement.Resource: {matches: '^arn:[^:]+:s3:::([^/$]*:|arn:|s3:)'}}, severity: medium,
      text: "a `Resource` of S3 takes BUCKET or BUCKET/KEY, so this one matches nothing"}
    - {id: sid, if: {policy.Statement.Sid: {matches: '[^A-Za-z0-9]'}}, text: "a `Sid` can have only letters and digits"}
    - {id: same-sid, if: {policy.Statement.Sid: repeated}, text: "two statements have the same `Sid`"}
    - {id: action-without-service, if: {policy.Statement.Action: {not: {matches: '^\*$|:'}}},
      text: "an `Action` must begin with its service, as in s3:GetObject"}
    - {id: list-on-objects, if: {policy.Statement.Action: "s3:ListBucket", count(policy.Statement.Resource): {above: 0},
      policy.Statement.Resource: {none: {matches: '^[^/]*$|^arn:[^:]+:s3:[^:]'}}}, severity: medium,
      text: "`s3:ListBucket` needs the bucket itself as a `Resource`"}
    - {id: action-without-resource, if: {policy.Statement.Action: ["cloudwatch:PutMetricData", "ec2:DescribeInstances", "ec2:DescribeNetworkInterfaces",
      "ecr:GetAuthorizationToken", "s3:ListAllMyBuckets", "secretsmanager:ListSecrets", "ssm:DescribeParameters",
      "xray:PutTraceSegments"], count(policy.Statement.Resource): {above: 0}, policy.Statement.Resource: {none: {matches: '^(arn:[^:]+:[^:]+:)?[*:]+$'}}},
      severity: medium, text: "an action that names no resource, such as ecr:GetAuthorizationToken, needs the `Resource` *"}
    - {id: key-alias, each: policy.Statement, if: {Action: {matches: '^kms:(Decrypt|Encrypt|GenerateDataKey|Sign)'}, count(Resource): {above: 0},
      Resource: {none: {not: {matches: ':alias/'}}}}, severity: medium, text: "an alias as `Resource` does not allow the use of its key"}
    - {id: other-service, each: policy.Statement, if: {Action: {none: {not: {matches: '^(dynamodb|kms|secretsmanager|sns|sqs):'}}}, count(Action): {above: 0},
      count(Resource): {above: 0}, Resource: {none: {not: {matches: '^arn:[^:]+:(ecs|iam|lambda|logs|s3|ssm):'}}}}, severity: medium,
      text: "a statement's `Resource` belongs to another service than its actions"}
    - {id: wildcard-in-equals, each: policy.Statement, if: {Condition.StringEquals.*: {matches: '.\*$'}}, severity: medium,
      text: "StringEquals takes a * literally, so its `Condition` never holds", fix: "Use StringLike."}
  needs:
    - {id: bucket-write-key, each: policy.Statement, if: {Effect: Allow, Action: "s3:PutObject"}, role: .role,
      to: Resource>aws_s3_bucket.bucket>aws_s3_bucket_server_side_encryption_configuration.rule.apply_server_side_encryption_by_default.kms_master_key_id,
      type: aws_kms_key, by_name: true, actions: [kms:GenerateDataKey], who: .role>aws_iam_role, verb: encrypt objects with, is_guess: true}
    - {id: bucket-read-key, each: policy.Statement, if: {Effect: Allow, Action: "s3:GetObject"}, role: .role,
      to: Resource>aws_s3_bucket.bucket>aws_s3_bucket_server_side_encryption_configuration.rule.apply_server_side_encryption_by_default.kms_master_key_id,
      type: aws_kms_key, by_name: true, actions: [kms:Decrypt], who: .role>aws_iam_role, verb: decrypt objects with, is_guess: true}
    - {id: queue-send-key, each: policy.Statement, if: {Effect: Allow, Action: "sqs:SendMessage"}, role: .role, to: Resource>aws_sqs_queue.kms_master_key_id,
      type: aws_kms_key, by_name: true, actions: [kms:GenerateDataKey], who: .role>aws_iam_role, verb: encrypt messages with, is_guess: true}
    - {id: queue-read-key, each: policy.Statement, if: {Effect: Allow, Action: "sqs:ReceiveMessage"}, role: .role, to: Resource>aws_sqs_queue.kms_master_key_id,
      type: aws_kms_key, by_name: true, actions: [kms:Decrypt], who: .role>aws_iam_role, verb: decrypt messages with, is_guess: true}
    - {id: topic-key, each: policy.Statement, if: {Effect: Allow, Action: "sns:Publish"}, role: .role, to: Resource>aws_sns_topic.kms_master_key_id,
      type: aws_kms_key, by_name: true, actions: [kms:GenerateDataKey], who: .role>aws_iam_role, verb: encrypt messages with, is_guess: true}
    - {id: secret-key, each: policy.Statement, if: {Effect: Allow, Action: "secretsmanager:GetSecretValue"}, role: .role,
      to: Resource>aws_secretsmanager_secret.kms_key_id, type: aws_kms_key, by_name: true, actions: [kms:Decrypt], who: .role>aws_iam_role,
      verb: decrypt a secret with, is_guess: true}
  refers:
    - {to: role, kinds: [role]}

aws_iam_role_policy_attachment:
  name: {scope: account, attributes: [role, policy_arn], ignore_case: [role], second_creation: overwrites}
  # The plan does not contain the attached policy, which may allow or deny.
  access: either
  access_rules: {targets: [role, policy_arn]}
  needs:
    - {id: bucket-write-key, each: policy_arn>aws_iam_policy.policy.Statement, if: {Effect: Allow, Action: "s3:PutObject"}, role: .role,
      to: Resource>aws_s3_bucket.bucket>aws_s3_bucket_server_side_encryption_configuration.rule.apply_server_side_encryption_by_default.kms_master_key_id,
      type: aws_kms_key, by_name: true, actions: [kms:GenerateDataKey], who: .role>aws_iam_role, verb: encrypt objects with, is_guess: true}
    - {id: bucket-read-key, each: policy_arn>aws_iam_policy.policy.Statement, if: {Effect: Allow, Action: "s3:GetObject"}, role: .role,
      to: Resource>aws_s3_bucket.bucket>aws_s3_bucket_server_side_encryption_configuration.rule.apply_server_side_encryption_by_default.kms_master_key_id,
      type: aws_kms_key, by_name: true, actions: [kms:Decrypt], who: .role>aws_iam_role, verb: decrypt objects with, is_guess: true}
    - {id: queue-send-key, each: policy_arn>aws_iam_policy.policy.Statement, if: {Effect: Allow, Action: "sqs:SendMessage"}, role: .role,
      to: Resource>aws_sqs_queue.kms_master_key_id, type: aws_kms_key, by_name: true, actions: [kms:GenerateDataKey], who: .role>aws_iam_role,
      verb: encrypt messages with, is_guess: true}
    - {id: queue-read-key, each: policy_arn>aws_iam_policy.policy.Statement, if: {Effect: Allow, Action: "sqs:ReceiveMessage"}, role: .role,
      to: Resource>aws_sqs_queue.kms_master_key_id, type: aws_kms_key, by_name: true, actions: [kms:Decrypt], who: .role>aws_iam_role,
      verb: decrypt messages with, is_guess: true}
    - {id: topic-key, each: policy_arn>aws_iam_policy.policy.Statement, if: {Effect: Allow, Action: "sns:Publish"}, role: .role,
      to: Resource>aws_sns_topic.kms_master_key_id, type: aws_kms_key, by_name: true, actions: [kms:GenerateDataKey], who: .role>aws_iam_role,
      verb: encrypt messages with, is_guess: true}
    - {id: secret-key, each: policy_arn>aws_iam_policy.policy.Statement, if: {Effect: Allow, Action: "secretsmanager:GetSecretValue"}, role: .role,
      to: Resource>aws_secretsmanager_secret.kms_key_id, type: aws_kms_key, by_name: true, actions: [kms:Decrypt], who: .role>aws_iam_role,
      verb: decrypt a secret with, is_guess: true}
  refers:
    - {to: role, kinds: [role]}
    - {to: policy_arn, kinds: [policy]}

aws_iam_role_policy_attachments_exclusive:
  name: {scope: account, attributes: [role_name], ignore_case: [role_name], second_creation: overwrites}
  access: either

aws_iam_saml_provider:
  name: {scope: account, attributes: [name], second_creation: fails}
  id_repeats: arn
  results: {arn: "arn:{partition}:iam::{account}:saml-provider/{name}"}
  access: grant
  access_rules: {targets: [name], attributes: {saml_metadata_document: exact}, harmless: [valid_until]}
  access_sentences:
    - {may_be: any, text: "Adds a SAML identity provider[, {name}]"}

aws_iam_security_token_service_preferences:
  name: {scope: account, attributes: [], second_creation: overwrites}
  access: either

aws_iam_server_certificate:
  name: {scope: account, attributes: [name], second_creation: fails}
  access: none

aws_iam_service_linked_role:
  name: {scope: account, attributes: [aws_service_name, custom_suffix], defaults: {custom_suffix: ""}, second_creation: fails}
  access: grant
  access_rules: {targets: [aws_service_name, custom_suffix], harmless: [name, path]}
  access_sentences:
    - {may_be: administrative, text: "Adds a service-linked role[ for {aws_service_name}]"}

aws_iam_service_specific_credential: {access: grant}
aws_iam_signing_certificate: {access: grant}

aws_iam_user:
  name: {scope: account, attributes: [name], ignore_case: [name], second_creation: fails}
  id_repeats: name
  results: {arn: "arn:{partition}:iam::{account}:user{path}{name}", unique_id: "{generated}"}
  access: object
  access_rules: {targets: [name, path], attributes: {permissions_boundary: limit}, harmless: [force_destroy]}
  refers:
    - {to: permissions_boundary, kinds: [policy]}

aws_iam_user_group_membership:
  access: either
  access_rules: {targets: [user], attributes: {groups: exact}}
  access_sentences:
    - {may_be: any, text: "Adds a user[ {user}] to groups[~: {groups}]"}
  refers:
    - {to: user, kinds: [user]}
    - {to: groups, kinds: [user-group]}

aws_iam_user_login_profile:
  name: {scope: account, attributes: [user], ignore_case: [user], second_creation: fails}
  access: grant
  access_rules: {targets: [user, pgp_key]}
  access_sentences:
    - {may_be: any, claim: credentials, text: Creates credentials for <the user>}
  deletion: {secret_only_in_state: true}

aws_iam_user_policies_exclusive:
  name: {scope: account, attributes: [user_name], ignore_case: [user_name], second_creation: overwrites}
  access: either

aws_iam_user_policy:
  name: {scope: account, attributes: [user, name], ignore_case: [user, name], second_creation: overwrites}
  access: part
  access_rules: {targets: [name, name_prefix, user], attributes: {policy: {document: nothing}}}
  # https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_iam-quotas.html
  # The limit is for all inline policies of a user together, so smaller policies can fail too.
  policy_size: {attribute: policy, max: 2048, unit: characters}
  refers:
    - {to: user, kinds: [user]}

aws_iam_user_policy_attachment:
  name: {scope: account, attributes: [user, policy_arn], ignore_case: [user], second_creation: overwrites}
  # The plan does not contain the attached policy, which may allow or deny.
  access: either
  access_rules: {targets: [user, policy_arn]}
  refers:
    - {to: user, kinds: [user]}
    - {to: policy_arn, kinds: [policy]}

aws_iam_user_policy_attachments_exclusive:
  name: {scope: account, attributes: [user_name], ignore_case: [user_name], second_creation: overwrites}
  access: either

aws_iam_user_ssh_key:
  access: grant
  access_rules: {targets: [username, public_key], attributes: {status: {closed: [Inactive]}}}

aws_iam_virtual_mfa_device: {access: limits}
