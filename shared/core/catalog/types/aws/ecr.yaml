aws_ecr_account_setting:
  name: {scope: region, attributes: [name], second_creation: overwrites}
  access: none

aws_ecr_lifecycle_policy:
  name: {scope: region, attributes: [repository], second_creation: overwrites}
  # This policy has nothing to do with access.
  access: attributes
  access_rules: {harmless: [policy]}
  setting_of: {attribute: repository, type: aws_ecr_repository}
  harms:
    - {reason: safeguard-removed, subject: Retention, change: images, paths: [.policy]}
  constraints:
    - {id: priorities, if: {policy.rules.rulePriority: repeated}, text: "two rules have the same `rulePriority`"}
    - {id: no-tags, each: policy.rules, if: {selection.tagStatus: tagged, selection.tagPrefixList: unset, selection.tagPatternList: unset},
      text: "a rule for tagged images needs a `tagPrefixList` or a `tagPatternList`"}
  routine_replacement: {of: release, keeps: repository}
  refers:
    - {to: repository, kinds: [repository]}

aws_ecr_pull_through_cache_rule:
  name: {scope: region, attributes: [ecr_repository_prefix], second_creation: fails}
  access: attributes

aws_ecr_pull_time_update_exclusion: {access: none, keeps_manual_approval: true}

aws_ecr_registry_policy:
  name: {scope: region, attributes: [], second_creation: overwrites}
  access: part
  access_rules: {attributes: {policy: {document: nothing}}, harmless: [registry_id]}
  # https://docs.aws.amazon.com/AmazonECR/latest/APIReference/API_PutRegistryPolicy.html
  policy_size: {attribute: policy, max: 10240, unit: characters}

aws_ecr_registry_scanning_configuration:
  name: {scope: region, attributes: [], second_creation: overwrites}
  access: none
  harms:
    - {reason: monitoring-reduced, subject: Detection, severity: high, change: fewer, paths: [.rule]}
    - {reason: monitoring-reduced, subject: Detection, severity: high, change: deleted}

aws_ecr_replication_configuration:
  name: {scope: region, attributes: [], second_creation: overwrites}
  access: grant
  access_sentences:
    - {may_be: other-account, text: "Replicates images to other registries[ in {replication_configuration.rule.destination.region}]"}

aws_ecr_repository:
  name: {scope: region, attributes: [name], second_creation: fails}
  results:
    id: "{name}"
    arn: "arn:{partition}:ecr:{region}:{account}:repository/{name}"
    registry_id: "{account}"
    repository_url: "{account}.dkr.ecr.{region}.{dns_suffix}/{name}"
  access: none
  deletion:
    fails:
      - {because: contents, if: {force_delete: unset}}
    remains:
      - {if: {force_delete: true}, data: lost, text: its images go with it}
      - {if: {force_delete: unset}, data: recoverable, text: "its images, because only an empty repository is deleted"}
  resource_policy: {set_by: [aws_ecr_repository_policy, repository]}
  refers:
    - {to: encryption_configuration.kms_key, kinds: [key], same_region: true}

aws_ecr_repository_creation_template:
  name: {scope: region, attributes: [prefix], second_creation: fails}
  access: attributes
  constraints:
    - {id: open-policy, reason: made-public, was: {repository_policy.Statement.Principal: {none: '*'}},
      if: {repository_policy.Statement.Effect: {none: Deny}, repository_policy.Statement.Condition: unset, repository_policy.Statement.Principal: '*'},
      text: 'a statement of `repository_policy` allows everybody, without a condition'}
    - {id: open-policy-aws, reason: made-public, was: {repository_policy.Statement.Principal.AWS: {none: '*'}},
      if: {repository_policy.Statement.Effect: {none: Deny}, repository_policy.Statement.Condition: unset, repository_policy.Statement.Principal.AWS: '*'},
      text: 'a statement of `repository_policy` allows everybody, without a condition'}

aws_ecr_repository_policy:
  name: {scope: region, attributes: [repository], second_creation: overwrites}
  access: part
  access_rules: {targets: [repository], attributes: {policy: {document: nothing}}, harmless: [registry_id]}
  # https://docs.aws.amazon.com/AmazonECR/latest/APIReference/API_SetRepositoryPolicy.html
  policy_size: {attribute: policy, max: 10240, unit: characters}
  refers:
    - {to: repository, kinds: [repository]}
