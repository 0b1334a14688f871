aws_kinesis_analytics_application: {access: attributes}

aws_kinesis_firehose_delivery_stream:
  name: {scope: region, attributes: [name], second_creation: fails}
  results: {arn: "arn:{partition}:firehose:{region}:{account}:deliverystream/{name}", id: "{arn}"}
  access: attributes
  deletion:
    remains:
      - {data: unknown}
  needs:
    - {id: role, service: firehose.amazonaws.com, to: extended_s3_configuration.role_arn, type: aws_iam_role, actions: [sts:AssumeRole], verb: assume}
    - {id: bucket, role: extended_s3_configuration.role_arn, to: extended_s3_configuration.bucket_arn, type: aws_s3_bucket, below: /*, actions: [s3:PutObject],
      verb: write to}
  sends: {what: the stream, to: [http_endpoint_configuration, opensearch_configuration, snowflake_configuration, splunk_configuration]}
  readings: [version_id]

aws_kinesis_resource_policy:
  name: {scope: global, attributes: [resource_arn], second_creation: overwrites}
  access: part
  access_rules: {targets: [resource_arn], attributes: {policy: {document: nothing}}}

aws_kinesis_stream:
  name: {scope: region, attributes: [name], second_creation: fails}
  id_repeats: arn
  results: {arn: "arn:{partition}:kinesis:{region}:{account}:stream/{name}"}
  access: none
  harms:
    - {reason: safeguard-removed, subject: Retention, change: lower, unit: hours, paths: [.retention_period]}
  deletion:
    remains:
      - {data: lost, text: its records go with it}
  resource_policy: {bypassed_by: [aws_kinesis_resource_policy, resource_arn]}
  refers:
    - {to: kms_key_id, kinds: [key], same_region: true}

aws_kinesis_stream_consumer:
  name: {scope: global, attributes: [stream_arn, name], second_creation: fails}
  access: none

aws_kinesis_video_stream:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: none
  deletion:
    remains:
      - {data: lost, text: its records go with it}
