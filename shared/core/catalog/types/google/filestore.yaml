google_filestore_backup: {access: attributes}

google_filestore_instance:
  access: attributes
  deletion:
    remains:
      - {data: unknown}

google_filestore_snapshot: {access: none}
