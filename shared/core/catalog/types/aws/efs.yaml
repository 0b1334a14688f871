aws_efs_access_point:
  results: {id: "fsap-{generated}", arn: "arn:{partition}:elasticfilesystem:{region}:{account}:access-point/{id}"}
  access: exposes
  access_sentences:
    - {grade: further-actions, text: "Adds an EFS access point[ for {root_directory.path}][ as user {posix_user.uid}]"}

aws_efs_backup_policy:
  name: {scope: global, attributes: [file_system_id], second_creation: overwrites}
  access: none
  harms:
    - {reason: safeguard-removed, subject: Backups, change: deleted}

aws_efs_file_system:
  name: {scope: region, attributes: [creation_token], second_creation: fails}
  results: {id: "fs-{generated}", arn: "arn:{partition}:elasticfilesystem:{region}:{account}:file-system/{id}"}
  access: none
  deletion:
    remains:
      - {data: unknown}
  readings: [size_in_bytes]
  refers:
    - {to: kms_key_id, kinds: [key], same_region: true}

aws_efs_file_system_policy:
  name: {scope: global, attributes: [file_system_id], second_creation: overwrites}
  # Without a policy, every client that can reach a file system may mount it.
  access: part
  access_rules: {targets: [file_system_id], attributes: {policy: {document: everything}}, harmless: [bypass_policy_lockout_safety_check]}
  # https://docs.aws.amazon.com/efs/latest/ug/API_PutFileSystemPolicy.html
  policy_size: {attribute: policy, max: 20000, unit: characters}

aws_efs_mount_target:
  name: {scope: global, attributes: [file_system_id, subnet_id], second_creation: either}
  access: exposes
  access_sentences:
    - {may_be: public, text: "Makes a file system reachable in a subnet[, {subnet_id}]"}
  refers:
    - {to: file_system_id, kinds: [file-system]}
    - {to: subnet_id, kinds: [subnet]}
    - {to: security_groups, kinds: [security-group]}

aws_efs_replication_configuration:
  name: {scope: global, attributes: [source_file_system_id], second_creation: either}
  access: none
