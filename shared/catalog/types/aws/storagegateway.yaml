aws_storagegateway_cache: {access: none}

aws_storagegateway_cached_iscsi_volume:
  access: exposes
  deletion:
    remains:
      - {data: unknown}

aws_storagegateway_file_system_association: {access: grant}
aws_storagegateway_gateway: {access: attributes}
aws_storagegateway_nfs_file_share: {access: grant}
aws_storagegateway_smb_file_share: {access: grant}

aws_storagegateway_stored_iscsi_volume:
  access: exposes
  deletion:
    remains:
      - {data: unknown}

aws_storagegateway_tape_pool: {access: none}
aws_storagegateway_upload_buffer: {access: none}
aws_storagegateway_working_storage: {access: none}
