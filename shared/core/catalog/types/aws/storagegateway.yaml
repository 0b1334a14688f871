aws_storagegateway_cache: {access: none}

aws_storagegateway_cached_iscsi_volume:
  access: exposes
  deletion:
    remains:
      - {data: unknown}

aws_storagegateway_file_system_association: {access: grant}
aws_storagegateway_gateway: {access: attributes}

aws_storagegateway_nfs_file_share:
  access: grant
  constraints:
    - {id: any-address, reason: made-public, severity: medium, was: {client_list: {none: 0.0.0.0/0}}, if: {client_list: 0.0.0.0/0},
      text: '`client_list` lets every client that reaches the gateway mount the share'}

aws_storagegateway_smb_file_share:
  access: grant
  constraints:
    - {id: guest-access, reason: made-public, severity: medium, was: {authentication: ActiveDirectory}, if: {authentication: GuestAccess},
      text: the shared guest password is enough to use the share}

aws_storagegateway_stored_iscsi_volume:
  access: exposes
  deletion:
    remains:
      - {data: unknown}

aws_storagegateway_tape_pool: {access: none}
aws_storagegateway_upload_buffer: {access: none}
aws_storagegateway_working_storage: {access: none}
