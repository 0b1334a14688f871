# Rules for many types of this provider. A type's own rules come first.
# All files in this directory are model-labelled from the schema and the identity schemas of hashicorp/aws 6.46.0.

complete: true

former_attributes: [snapshot_copy, "*audit*.enabled"]

owners:
  - {types: [aws_iam_role_*], attribute: role, noun: role}
  - {types: [aws_iam_user_*], attribute: user, noun: user}
  - {types: [aws_iam_group_*], attribute: group, noun: group}
  - {types: [aws_s3_bucket_*], attribute: bucket, noun: bucket}
  - {types: [aws_lambda_permission*], attribute: function_name, noun: function}
  - {types: [aws_sqs_queue_*], attribute: queue_url, noun: queue}
  - {types: [aws_sns_topic_policy*], attribute: arn, noun: topic}
  - {types: [aws_ecr_repository_policy*], attribute: repository, noun: repository}
  - {types: [aws_ecr_lifecycle_policy*], attribute: repository, noun: repository}
  - {types: [aws_kms_key_*], attribute: key_id, noun: key}
  - {types: [aws_secretsmanager_secret_policy*], attribute: secret_arn, noun: secret}

summaries:
  - {types: [aws_db_instance], importance: high, described_by: [engine_version, instance_class], variants: {engine: {
      postgres: PostgreSQL database, mysql: MySQL database, mariadb: MariaDB database}}}
  - {types: [aws_rds_cluster], noun: database cluster, importance: high, described_by: [engine_version], variants: {engine: {
      aurora-postgresql: Aurora PostgreSQL cluster, aurora-mysql: Aurora MySQL cluster}}}
  - {types: [aws_eks_cluster], noun: EKS cluster, importance: high, described_by: [version]}
  - {types: [aws_dynamodb_table], importance: high}
  - {types: [aws_elasticache_replication_group, aws_elasticache_cluster, aws_elasticache_serverless_cache], noun: cache, importance: high,
     described_by: [engine, engine_version, node_type]}
  - {types: [aws_opensearch_domain, aws_elasticsearch_domain], noun: OpenSearch domain, importance: high, described_by: [engine_version]}
  - {types: [aws_msk_cluster], noun: Kafka cluster, importance: high, described_by: [kafka_version]}
  - {types: [aws_redshift_cluster, aws_docdb_cluster, aws_neptune_cluster, aws_efs_file_system], importance: high}
  - {types: [aws_ecs_service], noun: ECS service, importance: high, follows_as: Redeploys, reaches_existing_by: [load_balancer]}
  - {types: [aws_lb, aws_elb], importance: high, variants: {internal: {"false": public load balancer}}}
  - {types: [aws_cloudfront_distribution], noun: CloudFront distribution, importance: high, described_by: [origin.domain_name]}
  - {types: [aws_apigatewayv2_api, aws_api_gateway_rest_api], noun: API, importance: high}
  - {types: [aws_lambda_function], noun: function, importance: high, described_by: [runtime, image_uri],
     edits: {source_code_hash: new code, filename: new code}}
  - {types: [aws_instance], noun: EC2 instance, importance: high, described_by: [instance_type, ami]}
  - {types: [aws_autoscaling_group], noun: Auto Scaling group, importance: high, reaches_existing_by: [target_group_arns, load_balancers]}
  - {types: [aws_s3_bucket, aws_s3_directory_bucket, aws_sqs_queue, aws_sns_topic, aws_ebs_volume], importance: high}
  - {types: [aws_ecs_cluster], noun: ECS cluster, importance: high}
  - {types: [aws_vpc], importance: high, described_by: [cidr_block]}
  - {types: [aws_ecs_task_definition], described_by: [container_definitions.image]}
  - {types: [aws_ecrpublic_repository], noun: public repository}
  - {types: [aws_ecr_repository, aws_route53_zone, aws_acm_certificate, aws_cognito_user_pool, aws_sfn_state_machine]}
  - {types: [aws_customer_gateway, aws_lambda_layer_version]}
  - {types: [aws_wafv2_web_acl], noun: firewall}
  - {types: [aws_cloudwatch_metric_alarm, aws_cloudwatch_composite_alarm], noun: alarm, described_by: [metric_name]}
  - {types: [aws_cloudwatch_event_rule], noun: event rule, described_by: [schedule_expression]}
  - {types: [aws_secretsmanager_secret]}
  - {types: [aws_ssm_parameter], reaches_existing_by: [overwrite]}
  - {types: [aws_iam_role, aws_iam_user, aws_kms_key, aws_security_group, aws_lb_target_group], importance: low}
  - {types: [aws_iam_group], noun: IAM group, importance: low}
  - {types: [aws_iam_policy], importance: low}
  - {types: [aws_iam_policy_attachment], described_by: [policy_arn, roles, users, groups], reaches_existing_by: [policy_arn, roles, users, groups]}
  - {types: [aws_iam_openid_connect_provider, aws_iam_saml_provider], noun: identity provider, importance: low}
  - {types: [aws_ec2_managed_prefix_list], noun: prefix list, importance: low}
  - {types: [aws_launch_template], noun: launch template, importance: low}
  - {types: [aws_cloudwatch_log_group, aws_service_discovery_*_namespace], importance: low}
  - {types: [aws_db_parameter_group, aws_db_option_group, aws_db_subnet_group, aws_rds_cluster_parameter_group,
             aws_elasticache_subnet_group, aws_elasticache_parameter_group, aws_iam_instance_profile, aws_redshift_subnet_group,
             aws_vpc_dhcp_options], importance: minor}
  - {types: [aws_eip], noun: Elastic IP, importance: minor, reaches_existing_by: [instance, network_interface]}

  - {types: [aws_subnet], part_of: {vpc_id: aws_vpc}, is_counted: true, described_by: [cidr_block]}
  - {types: [aws_nat_gateway], part_of: {subnet_id: aws_subnet}, is_counted: true}
  - {types: [aws_vpc_endpoint], noun: VPC endpoint, part_of: {vpc_id: aws_vpc}, is_counted: true, described_by: [service_name]}
  - {types: [aws_vpn_gateway], part_of: {vpc_id: aws_vpc}, is_counted: true}
  - {types: [aws_eks_node_group], noun: node group, part_of: {cluster_name: aws_eks_cluster}, is_counted: true, importance: high, described_by: [instance_types]}
  - {types: [aws_rds_cluster_instance], noun: instance, part_of: {cluster_identifier: aws_rds_cluster}, is_counted: true, importance: high}
  - {types: [aws_route53_record], part_of: {zone_id: aws_route53_zone}, is_counted: true, described_by: [type, records, alias.name]}
  - {types: [aws_lb_listener], part_of: {load_balancer_arn: aws_lb}, described_by: [port]}
  - {types: [aws_lb_listener_rule], noun: listener rule, part_of: {listener_arn: aws_lb_listener},
     described_by: [condition.host_header.values, condition.path_pattern.values]}
  - {types: [aws_lb_listener_certificate], noun: certificate, part_of: {listener_arn: aws_lb_listener}}
  - {types: [aws_lb_target_group_attachment], noun: target, part_of: {target_group_arn: aws_lb_target_group}}
  - {types: [aws_route_table, aws_internet_gateway, aws_egress_only_internet_gateway, aws_network_acl,
             aws_vpc_dhcp_options_association, aws_vpc_ipv4_cidr_block_association, aws_flow_log], part_of: {vpc_id: aws_vpc}, importance: low}
  - {types: [aws_default_security_group], noun: default security group, part_of: {vpc_id: aws_vpc}, importance: low}
  - {types: [aws_default_network_acl], noun: default network ACL, part_of: {default_network_acl_id: aws_vpc}, importance: low}
  - {types: [aws_default_route_table], noun: default route table, part_of: {default_route_table_id: aws_vpc}, importance: low}
  - {types: [aws_route], part_of: {route_table_id: aws_route_table}, described_by: [destination_cidr_block]}
  - {types: [aws_route_table_association], noun: route table association, part_of: {subnet_id: aws_subnet}}
  - {types: [aws_network_acl_rule], noun: rule, part_of: {network_acl_id: aws_network_acl}, described_by: [rule_action, from_port, cidr_block, ipv6_cidr_block],
     variants: {egress: {"false": ingress rule, "true": egress rule}}}
  - {types: [aws_vpc_security_group_ingress_rule], noun: ingress rule, part_of: {security_group_id: aws_security_group}, described_by: [from_port]}
  - {types: [aws_vpc_security_group_egress_rule], noun: egress rule, part_of: {security_group_id: aws_security_group}, described_by: [from_port]}
  - {types: [aws_security_group_rule], noun: rule, part_of: {security_group_id: aws_security_group}, described_by: [from_port],
     variants: {type: {ingress: ingress rule, egress: egress rule}}}
  - {types: [aws_ec2_tag], noun: tag, part_of: {resource_id: aws_security_group|aws_eks_cluster|aws_subnet|aws_vpc}, importance: minor}
  - {types: [aws_eks_addon], noun: add-on, part_of: {cluster_name: aws_eks_cluster}, described_by: [addon_name]}
  - {types: [aws_eks_access_entry, aws_eks_access_policy_association, aws_eks_fargate_profile, aws_eks_pod_identity_association],
     part_of: {cluster_name: aws_eks_cluster}}
  - {types: [aws_ecs_cluster_capacity_providers], noun: list of capacity providers, part_of: {cluster_name: aws_ecs_cluster}}
  - {types: [aws_appautoscaling_target], noun: autoscaling target, part_of: {resource_id: aws_ecs_service|aws_dynamodb_table|aws_rds_cluster}}
  - {types: [aws_appautoscaling_policy], noun: autoscaling policy, part_of: {resource_id: aws_ecs_service|aws_dynamodb_table|aws_rds_cluster}}
  - {types: [aws_acm_certificate_validation], noun: validation, part_of: {certificate_arn: aws_acm_certificate}}
  - {types: [aws_cognito_user_pool_client, aws_cognito_user_pool_domain], part_of: {user_pool_id: aws_cognito_user_pool}}
  - {types: [aws_volume_attachment], noun: volume attachment, part_of: {instance_id: aws_instance}}
  - {types: [aws_autoscaling_policy, aws_autoscaling_schedule, aws_autoscaling_lifecycle_hook], part_of: {autoscaling_group_name: aws_autoscaling_group}}
  - {types: [aws_iam_role_policy_attachment], noun: policy, part_of: {role: aws_iam_role}, described_by: [policy_arn]}
  - {types: [aws_iam_user_policy_attachment], noun: policy, part_of: {user: aws_iam_user}, described_by: [policy_arn]}
  - {types: [aws_iam_group_policy_attachment], noun: policy, part_of: {group: aws_iam_group}, described_by: [policy_arn]}
  - {types: [aws_iam_role_policy], noun: inline policy, part_of: {role: aws_iam_role}}
  - {types: [aws_iam_user_policy], noun: inline policy, part_of: {user: aws_iam_user}}
  - {types: [aws_iam_group_policy], noun: inline policy, part_of: {group: aws_iam_group}}
  - {types: [aws_iam_access_key, aws_iam_user_login_profile], part_of: {user: aws_iam_user}}
  - {types: [aws_s3_bucket_acl], noun: ACL, part_of: {bucket: aws_s3_bucket}}
  - {types: [aws_s3_bucket_public_access_block], noun: public access block, part_of: {bucket: aws_s3_bucket}}
  - {types: [aws_s3_bucket_versioning], noun: versioning setting, part_of: {bucket: aws_s3_bucket}, described_by: [versioning_configuration.status]}
  - {types: [aws_s3_bucket_lifecycle_configuration], noun: lifecycle configuration, part_of: {bucket: aws_s3_bucket}, described_by: [rule.id]}
  - {types: [aws_s3_bucket_logging], noun: logging setting, part_of: {bucket: aws_s3_bucket}}
  - {types: [aws_s3_bucket_ownership_controls], noun: ownership setting, part_of: {bucket: aws_s3_bucket}}
  - {types: [aws_s3_object, aws_s3_bucket_object], noun: object, part_of: {bucket: aws_s3_bucket}, is_counted: true,
     edits: {etag: new content, source_hash: new content}}
  - {types: [aws_s3_bucket_*], part_of: {bucket: aws_s3_bucket}}
  - {types: [aws_sqs_queue_*], part_of: {queue_url: aws_sqs_queue}}
  - {types: [aws_sns_topic_policy, aws_sns_topic_data_protection_policy], noun: policy, part_of: {arn: aws_sns_topic}}
  - {types: [aws_sns_topic_subscription], noun: subscription, part_of: {topic_arn: aws_sns_topic}, described_by: [protocol],
     variants: {protocol: {email: email subscription}},
     if_replaced: {protocol: {email: Replaced subscriptions must be confirmed again, https: Replaced subscriptions must be confirmed again}}}
  - {types: [aws_dynamodb_resource_policy], part_of: {resource_arn: aws_dynamodb_table}}
  - {types: [aws_db_instance_automated_backups_replication], noun: backup replication, part_of: {source_db_instance_arn: aws_db_instance}}
  - {types: [aws_kms_alias], part_of: {target_key_id: aws_kms_key}}
  - {types: [aws_kms_key_policy, aws_kms_grant], part_of: {key_id: aws_kms_key}}
  - {types: [aws_secretsmanager_secret_version], noun: secret value, part_of: {secret_id: aws_secretsmanager_secret}}
  - {types: [aws_secretsmanager_secret_rotation], noun: secret rotation, part_of: {secret_id: aws_secretsmanager_secret|aws_db_instance|aws_rds_cluster}}
  - {types: [aws_secretsmanager_secret_policy], noun: policy, part_of: {secret_arn: aws_secretsmanager_secret}}
  - {types: [aws_lambda_event_source_mapping], part_of: {function_name: aws_lambda_function}, described_by: [event_source_arn]}
  - {types: [aws_lambda_permission, aws_lambda_alias, aws_lambda_function_url,
             aws_lambda_function_event_invoke_config, aws_lambda_provisioned_concurrency_config], part_of: {function_name: aws_lambda_function}}
  - {types: [aws_ecr_repository_policy, aws_ecr_lifecycle_policy], part_of: {repository: aws_ecr_repository}}
  - {types: [aws_cloudwatch_event_target], noun: target, part_of: {rule: aws_cloudwatch_event_rule}, described_by: [arn]}
  - {types: [aws_cloudwatch_log_metric_filter], part_of: {log_group_name: aws_cloudwatch_log_group}, described_by: [name]}
  - {types: [aws_backup_plan], noun: backup plan, described_by: [rule.schedule, rule.copy_action.destination_vault_arn]}
  - {types: [aws_backup_selection], noun: backup selection, described_by: [resources]}
  - {types: [aws_cloudwatch_log_subscription_filter], part_of: {log_group_name: aws_cloudwatch_log_group}, described_by: [destination_arn]}

access_sentences:
  - {attribute: role_arn, may_be: administrative, claim: role, text: "<The object> uses|use role {role_arn}"}
  - {attribute: service_role, may_be: administrative, claim: role, text: "<The object> uses|use role {service_role}"}
  - {attribute: iam_role_arn, may_be: administrative, claim: role, text: "<The object> uses|use role {iam_role_arn}"}
  - {attribute: execution_role_arn, may_be: administrative, claim: role, text: "<The object> uses|use role {execution_role_arn}"}
  - {attribute: monitoring_role_arn, may_be: administrative, claim: monitoring-role, text: "<The database> uses|use monitoring role {monitoring_role_arn}"}
  - {types: [aws_elasticache_*], attribute: security_group_ids, may_be: public, claim: cache-groups,
     text: "<The cache> joins|join security group {security_group_ids}"}

# The `ignored` rules are for names that have another meaning.
harms:
  - {change: ignored, paths: [tags, "*_tags", tags_*, labels, variables, environment_variables, timeouts, copy_tags*, "*description", comment]}
  - {change: ignored, paths: [restore_to_point_in_time, s3_import, final_snapshot_*, snapshot_identifier, "*_window_options", pre_signed_url]}
  - {change: ignored, paths: [data_trace_enabled, "*debug*", apply_on_transformed_logs, audit_log_volume, "*catalog_id", "*_prefix", "*_format"]}
  - {types: [aws_quicksight_*], change: ignored, paths: [definition]}
  - {types: [aws_*_organizations_access, aws_datazone_*, aws_servicecatalog_*, aws_securityhub_automation_rule*], change: ignored,
     paths: [.enabled, .status, .active, .rule_status]}

  - {reason: access-widened, subject: The IMDSv2 requirement, change: {down: [[required], [optional, no-preference]]}, paths: [http_tokens]}

  - {reason: safeguard-removed, subject: Deletion protection, change: turned-off, paths: [disable_api_termination]}
  - {reason: safeguard-removed, subject: Change protection, change: turned-off, paths: ["*_change_protection", mutation_protection]}
  - {reason: safeguard-removed, subject: Transfer lock, change: turned-off, paths: [transfer_lock]}
  - {reason: safeguard-removed, subject: MFA delete, change: turned-off, paths: [mfa_delete]}
  - {reason: safeguard-removed, subject: Shutdown behavior, change: {down: [[stop], [terminate]]}, paths: [instance_initiated_shutdown_behavior]}
  - {reason: safeguard-removed, subject: Stop protection, change: turned-off, paths: [disable_api_stop, protect_from_scale_in]}
  - {types: [aws_gamelift_*], reason: safeguard-removed, subject: Stop protection,
     change: {down: [[FullProtection, FULL_PROTECTION], [NoProtection, NO_PROTECTION]]}, paths: ["*_protection_policy"]}
  - {reason: safeguard-removed, subject: Data retention on deletion, change: turned-on,
     paths: [delete_automated_backups, delete_reports, delete_data_in_filesystem, delete_associated_resources, delete_model_packages_on_destroy,
     skip_deletion_check, enforce_consumer_deletion]}
  - {reason: safeguard-removed, subject: Data retention on deletion, change: turned-off,
     paths: [skip_destroy, retain_on_delete, retain_stack*, retain_physical_resources]}
  - {reason: safeguard-removed, subject: Data deletion, change: {down: [["false"], ["true"]]}, paths: [delete_on_termination]}
  - {reason: safeguard-removed, subject: Data deletion, change: {down: [[RETAIN, PRESERVE], [DELETE, REMOVE]]},
     paths: [data_deletion_policy, preserve_deleted_files, home_efs_file_system]}
  - {reason: safeguard-removed, subject: Final snapshot, change: turned-on, paths: [skip_final_backup]}
  - {reason: safeguard-removed, subject: Final snapshot, change: turned-off, paths: [final_snapshot]}
  - {types: [aws_kms_*], reason: safeguard-removed, subject: The recovery window, change: sooner, paths: [deletion_window_in_days]}
  - {reason: safeguard-removed, subject: The recovery window, change: lower,
     paths: [recovery_window_in_days, deletion_window_in_days, permanent_deletion_time_in_days]}
  - {reason: safeguard-removed, subject: Backups, wording: off-at-zero, change: lower, unit: days,
     paths: ["*backup_retention_*", "*snapshot_retention_*", recovery_period_in_days]}
  - {reason: safeguard-removed, subject: Backups, wording: off-at-zero, change: lower, unit: seconds, paths: [backtrack_window]}
  - {reason: safeguard-removed, subject: Backups, wording: off-at-zero, change: lower,
     paths: ["*retain_rule.count", "*retain_rule.interval", retain_interval, retain_at_least, number_of_snapshots_to_retain]}
  - {reason: safeguard-removed, subject: Backups, change: turned-off,
     paths: ["*backup*_enabled", enable*_backup, point_in_time_recovery, point_in_time_recovery.*, backup_policy.status, snapshots_enabled, pit_policy.enabled,
     add_on.status], keys: [resource_type_opt_in_preference.*]}
  - {reason: safeguard-removed, subject: Backups,
     change: {down: [[AllData, AllDocuments, AllEvents, Enabled], [FailedDataOnly, FailedDocumentsOnly, FailedEventsOnly], [Disabled]]},
     paths: [s3_backup_mode]}
  - {reason: safeguard-removed, subject: Backups, change: emptied, paths: ["*backup_configuration", snapshot_copy]}
  - {types: [aws_redshift_snapshot_schedule*], reason: safeguard-removed, subject: Backups, change: deleted}
  - {reason: safeguard-removed, subject: Versioning, change: turned-off, paths: [versioning*.enabled, versioning*.status, "*_versioning", versioned]}
  - {reason: safeguard-removed, subject: Immutability, change: {down: [[IMMUTABLE], [IMMUTABLE_WITH_EXCLUSION], [MUTABLE_WITH_EXCLUSION], [MUTABLE]]},
     paths: [image_tag_mutability]}
  - {reason: safeguard-removed, subject: Immutability, change: {down: [[COMPLIANCE], [GOVERNANCE], ["-"]]}, paths: [object_lock_mode, default_retention.mode]}
  - {reason: safeguard-removed, subject: Immutability, change: turned-off, paths: [object_lock_enabled, object_lock_legal_hold_status, complete_lock]}
  - {reason: safeguard-removed, subject: Immutability, change: turned-on, paths: [bypass_snaplock_enterprise_retention, privileged_delete]}
  - {reason: safeguard-removed, subject: Immutability, change: emptied, paths: [lock_configuration, object_lock_retain_until_date]}
  - {types: [aws_*_lock_configuration], reason: safeguard-removed, subject: Immutability, change: deleted}
  - {types: [aws_s3*_bucket_lifecycle_configuration], reason: safeguard-removed, subject: Retention, severity: critical, change: expiry, paths: [.rule]}

  - {types: [aws_s3*_bucket_lifecycle_configuration], change: ignored, paths: [expiration, noncurrent_version_expiration]}

  - {reason: safeguard-removed, subject: Retention, severity_for_logs: medium, change: sooner,
     paths: ["*expiration_days", expiration_in_days, record_expiration.days, default_time_to_live]}
  - {reason: safeguard-removed, subject: Retention, severity_for_logs: medium, change: lower, paths: ["*retention.years", "*retention.value"]}
  - {reason: safeguard-removed, subject: Encryption, change: turned-on, paths: [encryption_disabled]}
  - {reason: safeguard-removed, subject: Encryption, change: turned-off,
     paths: ["*encrypt*", "*encrypt*.enabled", "*encrypt*.status", "*_sse_enabled", encryption_in_transit.in_cluster, customer_managed_key_enabled]}
  - {reason: safeguard-removed, subject: Encryption,
     change: {down: [["aws:kms:dsse"], ["aws:kms", KMS, SSE-KMS, SSE_KMS, CSE_KMS, CSE-KMS, CUSTOMER_MANAGED_CMK, CUSTOMER_MANAGED_KMS_KEY],
     [AES256, SSE-S3, SSE_S3, AWS_OWNED_CMK, AWS_OWNED_KEY, AWS_OWNED_KMS_KEY], [NONE, DISABLED, "-"]]},
     paths: ["*sse_algorithm", "*encryption_type", "*encryption_mode", encryption_option, server_side_encryption, "*encryption*.*type"]}
  - {reason: safeguard-removed, subject: Encryption, change: {down: [[https-only, redirect-to-https], [match-viewer], [allow-all, http-only]]},
     paths: ["*protocol_policy"]}
  - {reason: safeguard-removed, subject: Encryption,
     change: {down: [[verify-full], [verify-ca], [TLS, STRICT, required, require], [TLS_PLAINTEXT, PERMISSIVE, preferred, optional],
     [PLAINTEXT, DISABLED, none]]}, paths: [client_broker, ssl_mode, transit_encryption_mode, tls_policy, tls.mode, "*encryption_type"]}
  - {reason: safeguard-removed, subject: Encryption, change: tls, paths: [minimum_protocol_version, security_policy, tls_security_policy]}
  - {reason: safeguard-removed, subject: Encryption, change: emptied,
     paths: ["*kms_key", "*kms_key_arn", "*kms_key_id", "*kms_key_identifier", kms_master_key_id, "*encryption_key", "*encryption_key_arn",
     "*encryption_config*", encryption_at_rest*, "*side_encryption", sse_configuration, sse_specification]}
  - {reason: safeguard-removed, subject: TLS enforcement, change: turned-off, paths: [enforce_https, require_tls, tls_enabled, tls.enforce],
     keys: ["*force_ssl", require_ssl, require_secure_transport, parameter.tls]}
  - {reason: safeguard-removed, subject: TLS enforcement, change: turned-on, paths: [insecure_ssl, insecure_skip_verification]}
  - {reason: safeguard-removed, subject: Rotation, change: turned-off, paths: [enable_key_rotation]}
  - {reason: safeguard-removed, subject: Redundancy, change: turned-off,
     paths: [multi_az*, automatic_failover_enabled, zone_awareness_enabled, standby_replicas, dedicated_master_enabled]}
  - {reason: safeguard-removed, subject: Redundancy, change: zero, paths: [replicas_per_node_group, num_replicas_per_shard, replica_count]}
  - {reason: safeguard-removed, subject: Redundancy, change: fewer, paths: [.replica, replication_configuration.rule*]}
  - {types: [aws_*_replication_configuration, aws_*_replication], reason: safeguard-removed, subject: Redundancy, change: fewer, paths: [.rule]}
  - {types: [aws_*_replication_configuration, aws_s3tables_*_replication], reason: safeguard-removed, subject: Redundancy, change: deleted}
  - {reason: safeguard-removed, subject: Dead-letter queue, change: emptied,
     paths: [redrive_policy, dead_letter_config, dead_letter_config.*arn, dead_letter_queue_url, destination_config.on_failure]}
  - {reason: safeguard-removed, subject: Rollback, change: turned-off,
     paths: [deployment_circuit_breaker.*, auto_rollback, auto_rollback_configuration.enabled, alarms.rollback]}
  - {reason: safeguard-removed, subject: Rollback, change: turned-on, paths: [disable_rollback]}
  - {reason: safeguard-removed, subject: Web firewall, change: emptied, paths: [.web_acl_id]}
  - {reason: safeguard-removed, subject: Minimum healthy percent, change: zero, paths: [deployment_minimum_healthy_percent, min_healthy_percentage]}
  - {reason: safeguard-removed, subject: Code signing, change: emptied, paths: [.code_signing_config_arn]}
  - {reason: safeguard-removed, subject: Automatic renewal, change: turned-off, paths: [.auto_renew]}
  - {reason: safeguard-removed, subject: DNSSEC, change: turned-off, paths: [.signing_status]}

  - {reason: monitoring-reduced, subject: Alerting, change: turned-off, paths: [actions_enabled, alarms.enable, alarm_configuration.enabled]}
  - {reason: monitoring-reduced, subject: Alerting, change: fewer,
     paths: [alarm_actions, ok_actions, insufficient_data_actions, alarm_names, alarms, "*_alarms", .monitor]}
  - {reason: monitoring-reduced, subject: Alerting, change: {down: [[breaching], [missing, ignore], [notBreaching]]}, paths: [treat_missing_data]}
  - {types: [aws_cloudwatch_*_alarm, aws_ce_anomaly_*], reason: monitoring-reduced, subject: Alerting, change: deleted}
  - {reason: monitoring-reduced, subject: Exclusions, change: more,
     paths: [exclude_management_event_sources, actions_suppressor, exclude_filter, exclusion_by_resource_types.resource_types]}
  - {types: [aws_cloudtrail*, aws_config_*], reason: monitoring-reduced, subject: Global recording, change: turned-off,
     paths: [is_*_trail, multi_region_enabled, organization_enabled, all_regions, include_global_*]}
  - {types: [aws_config_*], reason: monitoring-reduced, subject: Full recording, change: turned-off, paths: [all_supported]}
  - {types: [aws_cloudtrail*], reason: monitoring-reduced, subject: Management event logging, change: turned-off, paths: [include_management_events]}
  - {types: [aws_cloudtrail*], reason: monitoring-reduced, subject: Audit logging, severity: high, change: fewer,
     paths: ["*_selector", data_resource, data_resource.values]}
  - {types: [aws_config_*], reason: monitoring-reduced, subject: Audit logging, severity: high, change: turned-off, paths: [.is_enabled]}
  - {types: [aws_config_*], reason: monitoring-reduced, subject: Audit logging, severity: high, change: {down: [[CONTINUOUS], [DAILY]]},
     paths: [recording_frequency]}
  - {types: [aws_config_configuration_*, aws_config_*_rule, aws_config_*conformance_pack], reason: monitoring-reduced, subject: Audit logging, severity: high,
     change: deleted}
  - {types: [aws_guardduty_*], reason: monitoring-reduced, subject: Detection, severity: high, change: {down: [[ALL], [NEW], [NONE]]}, paths: [auto_enable*]}
  - {reason: monitoring-reduced, subject: Detection, severity: high, change: {down: [[FIFTEEN_MINUTES], [ONE_HOUR], [SIX_HOURS]]},
     paths: [finding_publishing_frequency]}
  - {types: [aws_guardduty_*detector_feature, aws_securityhub_standards_control*], reason: monitoring-reduced, subject: Detection, severity: high,
     change: set-off, paths: [.*status]}
  - {types: [aws_guardduty_*, aws_securityhub_*, aws_macie2_*, aws_inspector*, aws_detective_*, aws_devopsguru_*, aws_shield_*, aws_*anomaly*],
     reason: monitoring-reduced, subject: Detection, severity: high, change: turned-off,
     paths: [enable*, "*_enabled", "*status", auto_enable*, auto_enable.*, activate]}
  - {types: [aws_securityhub_configuration_policy], reason: monitoring-reduced, subject: Detection, severity: high, change: fewer, paths: [enabled_*]}
  - {reason: monitoring-reduced, subject: Detection, severity: high, change: turned-off, paths: [scan_on_push, "*scanning_enabled"]}
  - {types: [aws_ecr_*], reason: monitoring-reduced, subject: Detection, severity: high,
     change: {down: [[ENHANCED, CONTINUOUS_SCAN], [BASIC, SCAN_ON_PUSH], [MANUAL]]}, paths: [scan_type, scan_frequency]}
  - {types: [aws_guardduty_detector*, aws_securityhub_account*, aws_securityhub_*_subscription, aws_securitylake_*_source], reason: monitoring-reduced,
     subject: Detection, severity: high, change: deleted}
  - {reason: monitoring-reduced, subject: Logging, change: turned-on, paths: [disable_all_logs]}
  - {reason: monitoring-reduced, subject: Logging,
     change: {down: [[ALL, TRACE, DEBUG, INFO, TRANSFER, SUCCESS_AND_FAILURE], [WARN, WARNING, BASIC, SUCCESS_ONLY, FAILURE_ONLY], [ERROR], [FATAL, CRITICAL],
     ["OFF", NONE, DISABLED]]}, paths: ["*log_level", logging_level, log*.level]}
  - {types: [aws_*parameter_group], reason: monitoring-reduced, subject: Logging, change: {down: [[all], [mod], [ddl], [none, "-"]]}, keys: [log_statement]}
  - {reason: monitoring-reduced, subject: Logging, change: {down: [[OVERRIDE, DEFAULT], [NONE]]}, paths: [logging]}
  - {reason: monitoring-reduced, subject: Logging, change: turned-off,
     paths: [log_enabled, "*_log_enabled", "*logs_enabled", "*logging_enabled", "*_logs", "*_logging", "*_log", "*_log_status", log_delivery_status,
     logs.audit, logs.general, cloudwatch_output_enabled, include_execution_data, "*_data_delivery_enabled", sampled_requests_enabled],
     keys: [log_connections, log_disconnections]}
  - {reason: monitoring-reduced, subject: Logging, change: turned-off,
     paths: ["*logs.enable*", "*logs.status", "*logging*.enabled", log_*.enabled, "*_log_*.enabled", "*logs.*.enabled", "*log_delivery*.*.enabled",
     "*audit*.enabled"]}
  - {reason: monitoring-reduced, subject: Logging, change: fewer,
     paths: ["*logs_exports", log_exports, "*_log_types", log_publishing_options, log_delivery_configuration, log_destination_config*, log_configurations,
     structured_log_destinations, logging_configuration_identifiers]}
  - {reason: monitoring-reduced, subject: Logging, change: emptied,
     paths: ["*_log", "*_logs", logs, log_config*, "*_log_config*", "*logs_config*", "*log_settings", "*log_delivery", logging, "*logging_config*",
     logging_info, "*logging_options", logging_role, "*log_destination", cloud*watch_log*group*, log_uri]}
  - {types: [aws_*_logging, aws_*_logging_configuration, aws_*_query_log*, aws_*_log_subscription*], reason: monitoring-reduced, subject: Logging,
     change: deleted}
  - {reason: monitoring-reduced, subject: Metrics, change: {down: [[enhanced, advanced], [enabled, standard], [disabled]]}, paths: [database_insights_mode],
     keys: [containerInsights]}
  - {reason: monitoring-reduced, subject: Metrics, change: {down: [[PER_TOPIC_PER_PARTITION], [PER_TOPIC_PER_BROKER], [PER_BROKER], [DEFAULT]]},
     paths: [enhanced_monitoring]}
  - {reason: monitoring-reduced, subject: Metrics, change: turned-off,
     paths: ["*monitoring", "*monitor*_enabled", "*monitoring*.enabled", "*metrics", "*metrics_enabled", "*metrics.enabled", metrics.status,
     "*metrics*_status", "*insights", "*insights_enabled", enabled_in_broker, observability_enabled], keys: [containerInsights]}
  - {types: [aws_*monitor*, aws_cloudwatch_contributor_*], reason: monitoring-reduced, subject: Metrics, change: turned-off, paths: [.status, .*state]}
  - {reason: monitoring-reduced, subject: Metrics, change: zero, paths: [monitoring_interval]}
  - {reason: monitoring-reduced, subject: Metrics, change: fewer, paths: [enabled_metrics, shard_level_metrics, metrics_config.metrics]}
  - {types: [aws_*_monitor, aws_*_monitoring_*], reason: monitoring-reduced, subject: Metrics, change: deleted}
  - {reason: monitoring-reduced, subject: Tracing, change: {down: [[Active], [PassThrough, "-"]]}, paths: [tracing_config, tracing_config.mode]}
  - {reason: monitoring-reduced, subject: Tracing, change: turned-off, paths: ["*xray*", "*tracing", tracing*.enabled]}
  - {reason: monitoring-reduced, subject: Health checks, change: turned-off, paths: [health_check.enabled, start_canary, evaluate_target_health]}
  - {types: [aws_*_event_subscription, aws_*notification*, aws_ses*_event_destination], reason: monitoring-reduced, subject: Notifications, change: turned-off,
     paths: [enabled, .status]}
  - {reason: monitoring-reduced, subject: Notifications, change: turned-off, paths: ["*notifications_enabled"]}
  - {reason: monitoring-reduced, subject: Notifications, change: fewer,
     paths: [.notification, notifications, notification_arns, backup_vault_events, event_type_ids, subscriber_*]}
  - {reason: monitoring-reduced, subject: Notifications, change: emptied, paths: [notification_topic_arn]}
  - {types: [aws_*_event_subscription], reason: monitoring-reduced, subject: Notifications, change: deleted}

  - {types: [aws_kms_*], reason: service-stopped, subject: Key, disables: true, change: turned-off, paths: [.enabled, .is_enabled]}
  - {types: [aws_iam_*], reason: service-stopped, subject: Key, disables: true, change: turned-off, paths: [.status]}
  - {types: [aws_*_instance_state], reason: service-stopped, subject: Instance, disables: true, change: set-off, paths: [.state]}
  - {reason: service-stopped, subject: Service, disables: true, change: turned-off,
     paths: [.enabled, .enable, .is_enabled, .active, .state, .status, .desired_state, .action_group_state, .knowledge_base_state, schedule.status, .start,
     .start_application, .start_replication*, .start_channel, .start_multiplex]}
  - {reason: service-stopped, subject: Service, disables: true, change: turned-on, paths: [.disabled, .is_disabled, blackhole, pause_replication_tasks]}
  - {reason: service-stopped, subject: Sending, change: turned-off, paths: [sending_enabled]}
  - {reason: service-stopped, subject: Calls, change: turned-off, paths: ["*_calls_enabled"]}
  - {reason: service-stopped, subject: The change stream, change: turned-off, paths: [stream_enabled]}
  - {reason: service-stopped, subject: DNS resolution, change: turned-off, paths: [enable_dns_support, enable_dns_hostnames, private_dns_enabled]}
  - {reason: service-stopped, subject: Default endpoint, change: turned-on, paths: [disable_execute_api_endpoint]}
  - {reason: service-stopped, subject: Instance size, severity: medium, wording: resize, change: {falls: 4}, paths: [instance_class, instance_type, node_type]}
  - {types: [aws_*parameter_group], reason: service-stopped, subject: Connections, change: {falls: 10}, keys: [max_connections]}
  - {reason: service-stopped, subject: Throughput, change: {falls: 3},
     paths: [read_capacity, write_capacity, "*_capacity_units", max_*_request_units, shard_count, provisioned_throughput_in_mibps, throughput_capacity]}
  - {reason: service-stopped, subject: Throughput, change: {falls: 10}, paths: [iops, throughput, storage_throughput]}

  - {change: ignored, paths: [warm_pool, on_demand_target_capacity, spot_target_capacity, desired_vcpus]}

  - {reason: service-stopped, subject: Capacity, change: {steep: 3},
     paths: [desired_count, desired_capacity, desired_size, desired_instances, desired_sessions, max_size, max_capacity, max_vcpus, max_workers,
     "*target_capacity", instance_count, initial_instance_count, node_count, worker_count, number_of_nodes, number_of_workers, num_cache_*,
     "*_concurrent_executions"]}
  - {reason: service-stopped, subject: Capacity, change: zero, paths: [scale.value]}
  - {reason: service-stopped, subject: Capacity, change: {falls: 3}, paths: [maximum_concurrency, num_node_groups, num_shards, base_capacity]}
  - {reason: service-stopped, subject: Traffic, change: {steep: 10}, paths: [throttling_*_limit, throttle*.*_limit, quota_settings.limit]}
  - {reason: service-stopped, subject: Traffic, change: zero, paths: [traffic_dial_percentage, weighted_routing_policy.weight]}
  - {types: [aws_*_target_group_attachment], reason: service-stopped, subject: Load balancing, change: deleted}
  - {types: [aws_*route_table], reason: service-stopped, subject: Routes, is_minor: true, change: emptied, paths: [.route]}
  - {reason: service-stopped, subject: Scaling, change: turned-on, paths: [dynamic_scaling_out_suspended, scheduled_scaling_suspended]}
  - {reason: service-stopped, subject: Access, change: lockout, paths: [.policy, .access_policies, .access_policy, .resource_policy, .assume_role_policy]}

  - {reason: access-lost, subject: "{} leaves a security group, and loses what that allows", change: fewer,
     paths: [security_group_ids, vpc_security_group_ids, network_configuration.security_groups, .security_groups]}
  - {reason: access-lost, subject: "{} loses|lose a role", change: fewer, paths: [.iam_roles]}
  - {types: [aws_*route_table_association], reason: access-lost, subject: "{} switches to another route table", change: changes,
     paths: [.route_table_id]}

  - {types: [aws_rds_*cluster, aws_elasticache_*], reason: service-disrupted, subject: Major upgrade, change: upgrade, paths: [.engine_version]}
  - {reason: service-disrupted, subject: Instance size, severity: medium, change: resized,
     paths: [instance_class, instance_type, node_type, host_instance_type, replication_instance_class]}
  - {types: [aws_*_cluster_instance], reason: service-disrupted, subject: Restart, change: restarts,
     paths: [.instance_class, .engine_version, .port, .ca_cert_identifier, .db_subnet_group_name]}

# From https://docs.aws.amazon.com/aws-managed-policy/latest/reference/, as moto has recorded it. The actions of a service that no need asks about are `SERVICE:*`.
managed_policies:
  AWSLambdaBasicExecutionRole: [logs:CreateLogGroup, logs:CreateLogStream, logs:PutLogEvents]
  AWSLambdaDynamoDBExecutionRole: [dynamodb:DescribeStream, dynamodb:GetRecords, dynamodb:GetShardIterator, dynamodb:ListStreams, logs:CreateLogGroup,
    logs:CreateLogStream, logs:PutLogEvents]
  AWSLambdaENIManagementAccess: [ec2:AssignPrivateIpAddresses, ec2:CreateNetworkInterface, ec2:DeleteNetworkInterface, ec2:DescribeNetworkInterfaces,
    ec2:UnassignPrivateIpAddresses]
  AWSLambdaExecute: [logs:*, s3:GetObject, s3:PutObject]
  AWSLambdaInvocation-DynamoDB: [dynamodb:DescribeStream, dynamodb:GetRecords, dynamodb:GetShardIterator, dynamodb:ListStreams, lambda:InvokeFunction]
  AWSLambdaKinesisExecutionRole: [kinesis:DescribeStream, kinesis:DescribeStreamSummary, kinesis:GetRecords, kinesis:GetShardIterator, kinesis:ListShards,
    kinesis:ListStreams, kinesis:SubscribeToShard, logs:CreateLogGroup, logs:CreateLogStream, logs:PutLogEvents]
  AWSLambdaRole: [lambda:InvokeFunction]
  AWSLambdaSQSQueueExecutionRole: [logs:CreateLogGroup, logs:CreateLogStream, logs:PutLogEvents, sqs:DeleteMessage, sqs:GetQueueAttributes, sqs:ReceiveMessage]
  AWSLambdaVPCAccessExecutionRole: [ec2:AssignPrivateIpAddresses, ec2:CreateNetworkInterface, ec2:DeleteNetworkInterface, ec2:DescribeNetworkInterfaces,
    ec2:DescribeSubnets, ec2:UnassignPrivateIpAddresses, logs:CreateLogGroup, logs:CreateLogStream, logs:PutLogEvents]
  AWSSecretsManagerClientReadOnlyAccess: [kms:Decrypt, secretsmanager:DescribeSecret, secretsmanager:GetSecretValue]
  AWSStepFunctionsFullAccess: [states:*]
  AWSXRayDaemonWriteAccess: [xray:*]
  AWSXrayWriteOnlyAccess: [xray:*]
  AdministratorAccess: ["*"]
  AmazonDynamoDBFullAccess: [application-autoscaling:*, cloudwatch:*, datapipeline:*, dax:*, dynamodb:*, ec2:DescribeSecurityGroups, ec2:DescribeSubnets,
    ec2:DescribeVpcs, iam:*, kinesis:DescribeStream, kinesis:DescribeStreamSummary, kinesis:ListStreams, kms:DescribeKey, kms:ListAliases,
    lambda:CreateEventSourceMapping, lambda:CreateFunction, lambda:DeleteEventSourceMapping, lambda:DeleteFunction, lambda:GetFunctionConfiguration,
    lambda:ListEventSourceMappings, lambda:ListFunctions, resource-groups:*, sns:CreateTopic, sns:DeleteTopic, sns:ListSubscriptions,
    sns:ListSubscriptionsByTopic, sns:ListTopics, sns:SetTopicAttributes, sns:Subscribe, sns:Unsubscribe, tag:*]
  AmazonDynamoDBReadOnlyAccess: [application-autoscaling:*, cloudwatch:*, datapipeline:*, dax:*, dynamodb:BatchGetItem, dynamodb:Describe*,
    dynamodb:GetAbacStatus, dynamodb:GetItem, dynamodb:GetResourcePolicy, dynamodb:List*, dynamodb:PartiQLSelect, dynamodb:Query, dynamodb:Scan,
    ec2:DescribeSecurityGroups, ec2:DescribeSubnets, ec2:DescribeVpcs, iam:*, kinesis:DescribeStream, kinesis:DescribeStreamSummary, kinesis:ListStreams,
    kms:DescribeKey, kms:ListAliases, lambda:GetFunctionConfiguration, lambda:ListEventSourceMappings, lambda:ListFunctions, resource-groups:*,
    sns:ListSubscriptionsByTopic, sns:ListTopics, tag:*]
  AmazonEC2ContainerRegistryFullAccess: [cloudtrail:*, ecr:*, iam:*]
  AmazonEC2ContainerRegistryPowerUser: [ecr:BatchCheckLayerAvailability, ecr:BatchGetImage, ecr:CompleteLayerUpload, ecr:DescribeImageScanFindings,
    ecr:DescribeImages, ecr:DescribeRepositories, ecr:GetAuthorizationToken, ecr:GetDownloadUrlForLayer, ecr:GetLifecyclePolicy, ecr:GetLifecyclePolicyPreview,
    ecr:GetRepositoryPolicy, ecr:InitiateLayerUpload, ecr:ListImages, ecr:ListTagsForResource, ecr:PutImage, ecr:UploadLayerPart]
  AmazonEC2ContainerRegistryPullOnly: [ecr:BatchGetImage, ecr:BatchImportUpstreamImage, ecr:GetAuthorizationToken, ecr:GetDownloadUrlForLayer]
  AmazonEC2ContainerRegistryReadOnly: [ecr:BatchCheckLayerAvailability, ecr:BatchGetImage, ecr:DescribeImageScanFindings, ecr:DescribeImages,
    ecr:DescribeRepositories, ecr:GetAuthorizationToken, ecr:GetDownloadUrlForLayer, ecr:GetLifecyclePolicy, ecr:GetLifecyclePolicyPreview,
    ecr:GetRepositoryPolicy, ecr:ListImages, ecr:ListTagsForResource]
  AmazonEC2ContainerServiceEventsRole: [ecs:RunTask, ecs:TagResource, iam:*]
  AmazonEC2ContainerServiceRole: [ec2:AuthorizeSecurityGroupIngress, ec2:Describe*, elasticloadbalancing:*]
  AmazonECSTaskExecutionRolePolicy: [ecr:BatchCheckLayerAvailability, ecr:BatchGetImage, ecr:GetAuthorizationToken, ecr:GetDownloadUrlForLayer,
    logs:CreateLogStream, logs:PutLogEvents]
  AmazonKinesisFullAccess: [kinesis:*]
  AmazonKinesisReadOnlyAccess: [kinesis:Describe*, kinesis:Get*, kinesis:List*]
  AmazonS3FullAccess: [s3-object-lambda:*, s3:*]
  AmazonS3ReadOnlyAccess: [s3-object-lambda:*, s3:Describe*, s3:Get*, s3:List*]
  AmazonSESFullAccess: [ses:*]
  AmazonSNSFullAccess: [sms-voice:*, sns:*]
  AmazonSQSFullAccess: [sqs:*]
  AmazonSQSReadOnlyAccess: [sqs:GetQueueAttributes, sqs:GetQueueUrl, sqs:ListDeadLetterSourceQueues, sqs:ListMessageMoveTasks, sqs:ListQueueTags,
    sqs:ListQueues]
  AmazonSSMFullAccess: [cloudwatch:*, ds:*, ec2:DescribeInstanceStatus, ec2messages:*, iam:*, logs:*, ssm:*, ssmmessages:CreateControlChannel,
    ssmmessages:CreateDataChannel, ssmmessages:OpenControlChannel, ssmmessages:OpenDataChannel]
  AmazonSSMManagedInstanceCore: [ec2messages:*, ssm:DescribeAssociation, ssm:DescribeDocument, ssm:GetDeployablePatchSnapshotForInstance, ssm:GetDocument,
    ssm:GetManifest, ssm:GetParameter, ssm:GetParameters, ssm:ListAssociations, ssm:ListInstanceAssociations, ssm:PutComplianceItems,
    ssm:PutConfigurePackageResult, ssm:PutInventory, ssm:UpdateAssociationStatus, ssm:UpdateInstanceAssociationStatus, ssm:UpdateInstanceInformation,
    ssmmessages:CreateControlChannel, ssmmessages:CreateDataChannel, ssmmessages:OpenControlChannel, ssmmessages:OpenDataChannel]
  AmazonSSMReadOnlyAccess: [ssm:Describe*, ssm:Get*, ssm:List*]
  CloudWatchAgentServerPolicy: [cloudwatch:*, ec2:DescribeTags, ec2:DescribeVolumes, logs:CreateLogGroup, logs:CreateLogStream, logs:DescribeLogGroups,
    logs:DescribeLogStreams, logs:PutLogEvents, logs:PutRetentionPolicy, ssm:GetParameter, xray:*]
  CloudWatchLambdaInsightsExecutionRolePolicy: [logs:CreateLogGroup, logs:CreateLogStream, logs:PutLogEvents]
  CloudWatchLogsFullAccess: [cloudwatch:*, logs:*, observabilityadmin:*]
  SecretsManagerReadWrite: [cloudformation:*, docdb-elastic:*, ec2:DescribeSecurityGroups, ec2:DescribeSubnets, ec2:DescribeVpcs, kms:DescribeKey,
    kms:ListAliases, kms:ListKeys, lambda:AddPermission, lambda:CreateFunction, lambda:GetFunction, lambda:InvokeFunction, lambda:ListFunctions,
    lambda:UpdateFunctionConfiguration, rds:*, redshift-serverless:*, redshift:*, s3:GetObject, secretsmanager:*, serverlessrepo:*, tag:*]

# Those of Elastic Load Balancing in each older region, and that of billing reports, as the provider's data sources have them.
log_delivery_accounts: ["009996457667", "027434742980", "033677994240", "037604701340", "048591011584", "054676820928", "076674570225", "098369216593",
  "114774131450", "127311923021", "156460612806", "190560391635", "383597477331", "386209384616", "507241528517", "582318560864", "589379963580",
  "600734575887", "635631232127", "638102146993", "652711504416", "718504428378", "754344448648", "783225319266", "797873946194", "897822967062",
  "985666609251"]
