aws_s3files_file_system:
  deletion:
    remains:
      - {data: unknown}

aws_s3files_file_system_policy:
  name: {scope: global, attributes: [file_system_id], second_creation: overwrites}

aws_s3files_synchronization_configuration:
  name: {scope: global, attributes: [file_system_id], second_creation: either}
