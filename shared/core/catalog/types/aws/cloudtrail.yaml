aws_cloudtrail:
  name: {scope: region, attributes: [name], second_creation: fails}
  results: {arn: "arn:{partition}:cloudtrail:{region}:{account}:trail/{name}"}
  access: attributes
  harms:
    - {reason: monitoring-reduced, subject: Log file validation, change: turned-off, paths: [enable_log_file_validation]}
    - {reason: monitoring-reduced, subject: Audit logging, severity: high, change: turned-off, paths: [enable_logging]}
    - {reason: monitoring-reduced, subject: Audit logging, severity: high, change: {down: [[All], [WriteOnly, ReadOnly]]}, paths: [read_write_type]}
    - {reason: monitoring-reduced, subject: Audit logging, severity: high, change: emptied, paths: [.sns_topic_name]}
    - {reason: monitoring-reduced, subject: Audit logging, severity: high, change: deleted}
  needs:
    - {id: bucket, service: cloudtrail.amazonaws.com, to: s3_bucket_name, type: aws_s3_bucket, by_name: true, below: /*, actions: [s3:PutObject],
      verb: write to}
    - {id: key, service: cloudtrail.amazonaws.com, to: kms_key_id, type: aws_kms_key, actions: [kms:GenerateDataKey], verb: encrypt with}
  sends: {what: the audit trail, to: [cloud_watch_logs_group_arn, sns_topic_name]}
  refers:
    - {to: s3_bucket_name, kinds: [bucket]}
    - {to: cloud_watch_logs_group_arn, kinds: [log-group], same_region: true}
    - {to: cloud_watch_logs_role_arn, kinds: [role]}
    - {to: kms_key_id, kinds: [key]}

aws_cloudtrail_event_data_store:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: none
  harms:
    - {reason: monitoring-reduced, subject: Audit logging, severity: high, change: turned-on, paths: [.suspend]}
    - {reason: monitoring-reduced, subject: Audit logging, severity: high, change: deleted}
  deletion:
    fails:
      - {because: protected, if: {termination_protection_enabled: true}}
    remains:
      - {data: recoverable, text: recoverable for 7 days}

aws_cloudtrail_organization_delegated_admin_account: {access: grant}
