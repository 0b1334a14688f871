aws_dataexchange_data_set:
  access: none
  deletion:
    remains:
      - {data: unknown}

aws_dataexchange_event_action: {access: none}
aws_dataexchange_revision: {access: none}
aws_dataexchange_revision_assets: {access: attributes}
