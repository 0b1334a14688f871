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

aws_s3files_mount_target: {access: grant, keeps_manual_approval: true}

aws_s3files_synchronization_configuration:
  name: {scope: global, attributes: [file_system_id], second_creation: either}
  access: none
  keeps_manual_approval: true
