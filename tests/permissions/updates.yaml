# New values for the resources in resources/. record.py applies one attribute of each type at a time, and then changes and removes tags.
aws_cloudwatch_dashboard: {dashboard_body: '{"widgets": [{"type": "text", "properties": {"markdown": "changed"}}]}'}
aws_cloudwatch_event_rule: {description: changed, event_pattern: '{"source": ["changed"]}', state: DISABLED}
aws_cloudwatch_event_target: {input: '{"changed": true}'}
aws_cloudwatch_log_group: {retention_in_days: 30}
aws_cloudwatch_metric_alarm: {threshold: 2, alarm_description: changed, evaluation_periods: 2, period: 120, alarm_actions: ["${aws_sns_topic.this.arn}"]}
aws_dynamodb_table:
  point_in_time_recovery: {enabled: true}
  ttl: {attribute_name: expires, enabled: true}
aws_ecr_repository: {image_tag_mutability: IMMUTABLE, image_scanning_configuration: {scan_on_push: true}}
aws_ecr_repository_policy: {policy: '${replace(local.resource_policy["ecr:BatchGetImage"], "111122223333", "444455556666")}'}
aws_ecs_cluster: {setting: {name: containerInsights, value: enabled}}
aws_ecs_service: {desired_count: 2, task_definition: "preflight:1"}
aws_iam_group_policy: {policy: '${replace(local.policy, "Get", "Put")}'}
aws_iam_policy: {policy: '${replace(local.policy, "Get", "Put")}'}
aws_iam_role:
  assume_role_policy: '${replace(local.trust, "\"lambda.amazonaws.com\"", "[\"lambda.amazonaws.com\",\"ecs-tasks.amazonaws.com\"]")}'
  description: changed
  max_session_duration: 7200
  permissions_boundary: "${aws_iam_policy.this.arn}"
aws_iam_role_policy: {policy: '${replace(local.policy, "Get", "Put")}'}
aws_iam_user: {permissions_boundary: "${aws_iam_policy.this.arn}"}
aws_iam_user_policy: {policy: '${replace(local.policy, "Get", "Put")}'}
aws_kinesis_stream: {shard_count: 2}
aws_kms_key: {description: changed, policy: '${local.resource_policy["kms:*"]}'}
aws_lambda_alias: {description: changed}
aws_lambda_event_source_mapping: {batch_size: 5}
aws_lambda_function:
  description: changed
  environment: {variables: {LEVEL: debug}}
  handler: main.changed
  memory_size: 256
  runtime: python3.13
  source_code_hash: changed
  timeout: 10
aws_lb: {idle_timeout: 120}
aws_lb_listener: {port: 8080}
aws_lb_listener_rule: {condition: {path_pattern: {values: [/changed]}}}
aws_lb_target_group: {deregistration_delay: "30", health_check: {path: /changed}}
aws_route53_record: {ttl: 300, records: [192.0.2.2]}
aws_s3_bucket_cors_configuration: {cors_rule: {allowed_methods: [PUT], allowed_origins: ["https://shop.example"]}}
aws_s3_bucket_policy: {policy: '${replace(local.resource_policy["s3:GetObject"], "111122223333", "444455556666")}'}
aws_s3_bucket_public_access_block: {block_public_policy: true, ignore_public_acls: true, restrict_public_buckets: true}
aws_s3_bucket_versioning: {versioning_configuration: {status: Suspended}}
aws_scheduler_schedule: {schedule_expression: rate(2 days), state: DISABLED}
aws_secretsmanager_secret: {description: changed}
aws_sfn_state_machine: {definition: '{"StartAt": "End", "States": {"End": {"Type": "Succeed"}}}'}
aws_sns_topic: {display_name: changed, kms_master_key_id: alias/aws/sns}
aws_sns_topic_policy: {policy: '${replace(local.resource_policy["sns:Publish"], "111122223333", "444455556666")}'}
aws_sns_topic_subscription: {raw_message_delivery: true}
aws_sqs_queue: {visibility_timeout_seconds: 60, message_retention_seconds: 600}
aws_sqs_queue_policy: {policy: '${replace(local.resource_policy["sqs:SendMessage"], "111122223333", "444455556666")}'}
aws_ssm_parameter: {value: changed, description: changed}
aws_subnet: {map_public_ip_on_launch: true}
aws_vpc: {enable_dns_hostnames: true}
