aws_fsx_backup:
  access: none
  deletion:
    remains:
      - {data: lost, text: a backup cannot be recovered}

aws_fsx_data_repository_association:
  access: attributes
  deletion:
    remains:
      - {if: {delete_data_in_filesystem: true}, data: partly-lost, text: nothing of its files in the file system}

aws_fsx_file_cache:
  access: attributes
  deletion:
    remains:
      - {data: unknown}

aws_fsx_lustre_file_system:
  access: attributes
  unset: [auto_import_policy]
  deletion:
    remains:
      - {if: {skip_final_backup: true}, data: lost, text: its automatic backups go with it}

aws_fsx_ontap_file_system:
  access: attributes
  deletion:
    remains:
      - {data: unknown}

aws_fsx_ontap_storage_virtual_machine: {access: attributes}

aws_fsx_ontap_volume:
  access: attributes
  deletion:
    remains:
      - {if: {skip_final_backup: true}, data: lost, text: it takes no final backup}

aws_fsx_openzfs_file_system:
  access: attributes
  deletion:
    remains:
      - {if: {skip_final_backup: false}, data: recoverable, text: a final backup}
      - {if: {skip_final_backup: true}, data: lost, text: its automatic backups go with it}

aws_fsx_openzfs_snapshot:
  access: none
  deletion:
    remains:
      - {data: lost, text: a snapshot cannot be recovered}

aws_fsx_openzfs_volume:
  access: attributes
  deletion:
    remains:
      - {data: unknown}

aws_fsx_s3_access_point_attachment:
  access: grant
  constraints:
    - {id: internet-origin, reason: made-public, severity: medium, was: {s3_access_point.vpc_configuration.vpc_id: set},
      if: {s3_access_point.vpc_configuration.vpc_id: unset}, text: 'without `vpc_configuration`, the access point takes requests from the internet'}
    - {id: open-policy, reason: made-public, each: s3_access_point.policy.Statement,
      if: {.s3_access_point.vpc_configuration.vpc_id: unset, Effect: Allow, Condition: unset, Principal: '*'},
      text: 'a statement of `policy` allows everybody, without a condition'}
    - {id: open-policy-aws, reason: made-public, each: s3_access_point.policy.Statement,
      if: {.s3_access_point.vpc_configuration.vpc_id: unset, Effect: Allow, Condition: unset, Principal.AWS: '*'},
      text: 'a statement of `policy` allows everybody, without a condition'}

aws_fsx_windows_file_system:
  access: attributes
  deletion:
    remains:
      - {if: {skip_final_backup: false}, data: recoverable, text: a final backup}
      - {if: {skip_final_backup: true}, data: lost, text: its automatic backups go with it}
