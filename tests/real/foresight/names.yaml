# Objects that two addresses name. `@` is the first of `values` at one address and the second at the other: by default `first` and `second`.
# `read` is a service, a call of boto3, its arguments, and optionally a path into the answer. Without `read`, the second creation must fail.
# `either` marks a type that fails with other settings.

# The resources that the cases depend on, each at the address TYPE.base.
base:
  aws_s3_bucket: {bucket: base}
  aws_iam_role: {name: base, assume_role_policy: &trust '{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":"sts:AssumeRole","Principal":{"Service":"ec2.amazonaws.com"}}]}'}
  aws_iam_user: {name: base}
  aws_iam_group: {name: base}
  aws_sns_topic: {name: base}
  aws_ecr_repository: {name: base}
  aws_secretsmanager_secret: {name: base}
  aws_cloudwatch_log_group: {name: base}
  aws_cloudwatch_event_rule: {name: base, schedule_expression: rate(1 day)}
  aws_cloudwatch_event_bus: {name: base}
  aws_vpc: {cidr_block: 10.0.0.0/16}
  aws_kms_key: {}
  aws_dynamodb_table: {name: base, billing_mode: PAY_PER_REQUEST, hash_key: id, attribute: {name: id, type: S}}

twice:
  aws_cloudwatch_dashboard:
    arguments: {dashboard_name: one, dashboard_body: '{"widgets":[{"type":"text","properties":{"markdown":"@"}}]}'}
    read: [cloudwatch, get_dashboard, {DashboardName: one}]
  aws_cloudwatch_event_rule:
    arguments: {name: one, schedule_expression: rate(1 day), description: "@"}
    read: [events, describe_rule, {Name: one}]
  aws_cloudwatch_event_target:
    arguments: {rule: "${aws_cloudwatch_event_rule.base.name}", target_id: one, arn: "arn:aws:sqs:eu-central-1:111122223333:@"}
    read: [events, list_targets_by_rule, {Rule: base}]
  aws_cloudwatch_log_metric_filter:
    arguments: {name: one, log_group_name: &logs "${aws_cloudwatch_log_group.base.name}", pattern: "@", metric_transformation: {name: a, namespace: a, value: "1"}}
    read: [logs, describe_metric_filters, {logGroupName: base}]
  aws_cloudwatch_log_subscription_filter:
    arguments: {name: one, log_group_name: *logs, filter_pattern: "@", destination_arn: "arn:aws:kinesis:eu-central-1:111122223333:stream/base"}
    read: [logs, describe_subscription_filters, {logGroupName: base}]
  aws_cloudwatch_log_resource_policy:
    arguments: {policy_name: one, policy_document: &policy '{"Version":"2012-10-17","Statement":[{"Sid":"@","Effect":"Deny","Principal":"*","Action":"s3:DeleteObjectVersion","Resource":"*"}]}'}
    read: [logs, describe_resource_policies, {}]
  aws_cloudwatch_metric_alarm:
    arguments: {alarm_name: one, alarm_description: "@", comparison_operator: LessThanThreshold, evaluation_periods: 1, metric_name: a, namespace: a, period: 60, statistic: Sum}
    read: [cloudwatch, describe_alarms, {AlarmNames: [one]}]
  aws_ecr_lifecycle_policy:
    arguments:
      repository: &repository "${aws_ecr_repository.base.name}"
      policy: '{"rules":[{"rulePriority":1,"description":"@","selection":{"tagStatus":"any","countType":"imageCountMoreThan","countNumber":9},"action":{"type":"expire"}}]}'
    read: [ecr, get_lifecycle_policy, {repositoryName: base}]
  aws_ecr_repository_policy:
    arguments: {repository: *repository, policy: *policy}
    read: [ecr, get_repository_policy, {repositoryName: base}]
  aws_iam_group_policy:
    arguments: {group: "${aws_iam_group.base.name}", name: one, policy: &inline '{"Version":"2012-10-17","Statement":[{"Sid":"@","Effect":"Deny","Action":"s3:*","Resource":"*"}]}'}
    read: [iam, get_group_policy, {GroupName: base, PolicyName: one}]
  aws_iam_role_policy:
    arguments: {role: "${aws_iam_role.base.name}", name: one, policy: *inline}
    read: [iam, get_role_policy, {RoleName: base, PolicyName: one}]
  aws_iam_user_policy:
    arguments: {user: "${aws_iam_user.base.name}", name: one, policy: *inline}
    read: [iam, get_user_policy, {UserName: base, PolicyName: one}]
  aws_iam_account_password_policy:
    values: [14, 8]
    arguments: {minimum_password_length: "@"}
    read: [iam, get_account_password_policy, {}, PasswordPolicy.MinimumPasswordLength]
  aws_s3_bucket_cors_configuration:
    arguments: {bucket: &bucket "${aws_s3_bucket.base.bucket}", cors_rule: {allowed_methods: [GET], allowed_origins: ["https://@.example.com"]}}
    read: [s3, get_bucket_cors, {Bucket: base}]
  aws_s3_bucket_logging:
    arguments: {bucket: *bucket, target_bucket: *bucket, target_prefix: "@"}
    read: [s3, get_bucket_logging, {Bucket: base}]
  aws_s3_bucket_ownership_controls:
    values: [BucketOwnerPreferred, ObjectWriter]
    arguments: {bucket: *bucket, rule: {object_ownership: "@"}}
    read: [s3, get_bucket_ownership_controls, {Bucket: base}]
  aws_s3_bucket_policy:
    arguments: {bucket: *bucket, policy: *policy}
    read: [s3, get_bucket_policy, {Bucket: base}]
  aws_s3_bucket_public_access_block:
    values: [true, false]
    arguments: {bucket: *bucket, block_public_acls: "@"}
    read: [s3, get_public_access_block, {Bucket: base}, PublicAccessBlockConfiguration.BlockPublicAcls]
  aws_s3_bucket_server_side_encryption_configuration:
    arguments: {bucket: *bucket, rule: {apply_server_side_encryption_by_default: {sse_algorithm: "aws:kms", kms_master_key_id: alias/@}}}
    read: [s3, get_bucket_encryption, {Bucket: base}]
  aws_s3_bucket_versioning:
    values: [Enabled, Suspended]
    arguments: {bucket: *bucket, versioning_configuration: {status: "@"}}
    read: [s3, get_bucket_versioning, {Bucket: base}]
  aws_s3_bucket_website_configuration:
    arguments: {bucket: *bucket, index_document: {suffix: "@.html"}}
    read: [s3, get_bucket_website, {Bucket: base}]
  aws_s3_object:
    arguments: {bucket: *bucket, key: one, content: "@", metadata: {word: "@"}}
    read: [s3, head_object, {Bucket: base, Key: one}, Metadata]
  aws_secretsmanager_secret_policy:
    arguments: {secret_arn: "${aws_secretsmanager_secret.base.arn}", policy: *policy}
    read: [secretsmanager, get_resource_policy, {SecretId: base}]
  aws_sns_topic_policy:
    arguments: {arn: "${aws_sns_topic.base.arn}", policy: *policy}
    read: [sns, get_topic_attributes, {TopicArn: "arn:aws:sns:eu-central-1:111122223333:base"}]
  aws_sns_topic:
    either: true
    arguments: {name: one, display_name: "@"}
    read: [sns, get_topic_attributes, {TopicArn: "arn:aws:sns:eu-central-1:111122223333:one"}]
  aws_ssm_parameter.overwriting:
    arguments: {name: overwriting, type: String, insecure_value: "@", overwrite: true}
    read: [ssm, get_parameter, {Name: overwriting}]

  aws_athena_workgroup: {arguments: {name: one}}
  aws_cloudwatch_event_bus: {arguments: {name: one}}
  aws_cloudwatch_log_group: {arguments: {name: one}}
  aws_cloudwatch_log_stream: {arguments: {name: one, log_group_name: *logs}}
  aws_db_parameter_group: {arguments: {name: one, family: postgres16}}
  aws_dynamodb_table: {arguments: {name: one, billing_mode: PAY_PER_REQUEST, hash_key: id, attribute: {name: id, type: S}}}
  aws_ecr_repository: {arguments: {name: one}}
  aws_glue_catalog_database: {arguments: {name: one}}
  aws_iam_group: {arguments: {name: one}}
  aws_iam_instance_profile: {arguments: {name: one}}
  aws_iam_policy: {arguments: {name: one, policy: *inline}}
  aws_iam_role: {arguments: {name: one, assume_role_policy: *trust}}
  aws_iam_user: {arguments: {name: one}}
  aws_kms_alias: {arguments: {name: alias/one, target_key_id: "${aws_kms_key.base.id}"}}
  aws_launch_template: {arguments: {name: one}}
  aws_lb_target_group: {arguments: {name: one, target_type: lambda}}
  aws_s3_bucket: {arguments: {bucket: one}}
  aws_scheduler_schedule_group: {arguments: {name: one}}
  aws_secretsmanager_secret: {arguments: {name: one}}
  aws_security_group: {arguments: {name: one, vpc_id: "${aws_vpc.base.id}"}}
  aws_ssm_parameter: {arguments: {name: one, type: String, insecure_value: "@"}}

# Created beside the first addresses: the same name in another region, and another name in the same region.
apart:
  aws_cloudwatch_event_rule.elsewhere: {name: one, region: eu-west-1, schedule_expression: rate(1 day), description: apart}
  aws_cloudwatch_event_rule.on_another_bus: {name: one, event_bus_name: "${aws_cloudwatch_event_bus.base.name}", event_pattern: '{"source":["a"]}'}
  aws_cloudwatch_log_group.elsewhere: {name: one, region: eu-west-1}
  aws_ssm_parameter.elsewhere: {name: one, region: eu-west-1, type: String, insecure_value: apart}
  aws_iam_role_policy.other: {role: "${aws_iam_role.base.name}", name: other, policy: '{"Version":"2012-10-17","Statement":[{"Effect":"Deny","Action":"s3:*","Resource":"*"}]}'}
  aws_s3_object.other: {bucket: *bucket, key: One, content: apart}
