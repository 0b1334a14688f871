aws_securitylake_aws_log_source: {access: none}
aws_securitylake_custom_log_source: {access: attributes}

aws_securitylake_data_lake:
  access: attributes
  deletion:
    remains:
      - {data: unknown}

aws_securitylake_subscriber: {access: grant}
aws_securitylake_subscriber_notification: {access: attributes}
