# How each type is priced; costs.md explains the notation. Model-labelled, from AWS's pricing pages and the provider's documentation.

priced:
  aws_instance:
    values:
      instance_type: {from: [instance_type, launch_template.name>aws_launch_template.instance_type, launch_template.id>aws_launch_template.instance_type]}
      tenancy: {from: [tenancy, launch_template.name>aws_launch_template.placement.tenancy], default: default}
      # The image decides. These are the usual 8 GB.
      root: {from: [root_block_device], default: {}}
      disks: {from: [ebs_block_device, launch_template.name>aws_launch_template.block_device_mappings.ebs,
        launch_template.id>aws_launch_template.block_device_mappings.ebs]}
    lines:
      # Only the state has these two. Such an instance does not cost its list price, so its deletion does not save that.
      - {if: {instance_lifecycle: spot}, sized_by: [instance_type]}
      - {if: {tenancy: default, instance_state: {none: stopped}}, price: "ec2/{instance_type}"}
      - {if: {tenancy: dedicated}, price: "ec2-dedicated/{instance_type}"}
      - {each: root, like: aws_ebs_volume}
      - {each: disks, like: aws_ebs_volume}
      - {if: {monitoring: set}, price: metric, quantity: [7]}
    purchase_options:
      - {if: {count(instance_market_options): set}}
      - {if: {launch_template.name>aws_launch_template.instance_market_options.market_type: set}}
  aws_autoscaling_group:
    values:
      instances: {from: [desired_capacity, min_size], takes_all: true}
      on_demand_share: {from: [mixed_instances_policy.instances_distribution.on_demand_percentage_above_base_capacity], default: 100}
      market: {from: [launch_template.name>aws_launch_template.instance_market_options.market_type,
        launch_template.id>aws_launch_template.instance_market_options.market_type, launch_configuration>aws_launch_configuration.spot_price]}
      instance_type:
        from: [mixed_instances_policy.launch_template.override.instance_type,
          mixed_instances_policy.launch_template.launch_template_specification.launch_template_id>aws_launch_template.instance_type,
          launch_template.name>aws_launch_template.instance_type, launch_template.id>aws_launch_template.instance_type,
          launch_configuration>aws_launch_configuration.instance_type]
      disks:
        from: [mixed_instances_policy.launch_template.launch_template_specification.launch_template_id>aws_launch_template.block_device_mappings.ebs,
          launch_template.name>aws_launch_template.block_device_mappings.ebs, launch_template.id>aws_launch_template.block_device_mappings.ebs,
          launch_configuration>aws_launch_configuration.root_block_device]
        default: {}
    lines:
      - {price: "ec2/{instance_type}", quantity: [instances]}
      - {each: disks, like: aws_ebs_volume, quantity: [instances]}
      - {if: {warm_pool.pool_state: Running}, sized_by: [warm_pool]}
    purchase_options:
      - {if: {on_demand_share: {below: 100}}, sized_by: [on_demand_share, mixed_instances_policy.instances_distribution.on_demand_base_capacity]}
      - {if: {market: set}}
  aws_ec2_host:
    values:
      family: {from: [instance_family, instance_type], part: 1}
    lines: [{price: "ec2-host/{family}"}]
  aws_ebs_volume:
    values:
      type: {from: [type, volume_type], default: gp2}
      size: {from: [size, volume_size, snapshot_id>aws_ebs_snapshot.volume_size], default: 8}
      iops: {from: [iops], default: 0}
      throughput: {from: [throughput], default: 0}
    lines:
      - {price: "ebs/{type}", quantity: [size]}
      - {if: {type: [io1, io2]}, price: "ebs-iops/{type}", quantity: [iops]}
      - {if: {type: gp3}, price: ebs-iops/gp3, quantity: [iops], above: [3000]}
      # The price is for 1024 MiB/s.
      - {if: {type: gp3}, price: ebs-throughput, quantity: [throughput, "0.0009765625"], above: [125]}

  aws_eks_cluster:
    lines: [{price: eks}, {if: {control_plane_scaling_config.tier: {not: standard}}}]
    left_out: extended support
  aws_eks_node_group:
    values:
      instance_type: {from: [instance_types, launch_template.name>aws_launch_template.instance_type, launch_template.id>aws_launch_template.instance_type],
        default: t3.medium}
      disks: {from: [launch_template.name>aws_launch_template.block_device_mappings.ebs, launch_template.id>aws_launch_template.block_device_mappings.ebs]}
      disk_size: {from: [disk_size], default: 20}
    lines:
      - {price: "ec2/{instance_type}", quantity: [scaling_config.desired_size]}
      - {each: disks, like: aws_ebs_volume, quantity: [scaling_config.desired_size]}
      - {if: {disks: unset}, price: ebs/gp2, quantity: [disk_size, scaling_config.desired_size]}
    purchase_options: [{if: {capacity_type: {not: ON_DEMAND}}, sized_by: [capacity_type]}]
  aws_ecs_service:
    values:
      launch_type: {from: [launch_type, capacity_provider_strategy.capacity_provider, task_definition>aws_ecs_task_definition.requires_compatibilities]}
      tasks: {from: [desired_count], default: 0}
      cpu: {from: [task_definition>aws_ecs_task_definition.cpu]}
      memory: {from: [task_definition>aws_ecs_task_definition.memory]}
      system: {from: [task_definition>aws_ecs_task_definition.runtime_platform.operating_system_family]}
      platform: {from: [task_definition>aws_ecs_task_definition.runtime_platform.cpu_architecture], default: X86_64, as: {X86_64: fargate, ARM64: fargate-arm}}
    lines:
      - {if: {launch_type: [FARGATE, FARGATE_SPOT]}, price: "{platform}-cpu", quantity: [tasks, cpu, "0.0009765625"]}
      - {if: {launch_type: [FARGATE, FARGATE_SPOT]}, price: "{platform}-memory", quantity: [tasks, memory, "0.0009765625"]}
      # Neither the service nor the plan's task definitions say where it runs.
      - {if: {tasks: set, launch_type: unset}, sized_by: [task_definition]}
      - {if: {launch_type: [FARGATE, FARGATE_SPOT], system: {matches: WINDOWS}}}
    purchase_options: [{if: {capacity_provider_strategy.capacity_provider: FARGATE_SPOT}, sized_by: [capacity_provider_strategy]}]

  aws_nat_gateway:
    lines:
      - {if: {availability_mode: {none: regional}}, price: nat-gateway}
      - {if: {availability_mode: regional}, sized_by: [availability_zone_address]}
    by_use: {}
  aws_eip:
    lines: [{price: public-ipv4}]
  aws_lb:
    values:
      type: {from: [load_balancer_type], default: application}
    lines: [{price: "load-balancer-{type}"}]
    by_use: {}
  aws_elb:
    lines: [{price: load-balancer-classic}]
    by_use: {}
  aws_vpc_endpoint:
    values:
      subnets: {from: [count(subnet_ids)], default: 1}
    lines:
      - {if: {vpc_endpoint_type: Interface}, price: vpc-endpoint, quantity: [subnets]}
      - {if: {vpc_endpoint_type: GatewayLoadBalancer}, price: vpc-endpoint-gateway-load-balancer}
      - {if: {vpc_endpoint_type: {not: [Gateway, Interface, GatewayLoadBalancer]}}, sized_by: [subnet_ids]}
    by_use: {vpc_endpoint_type: {not: Gateway}}
  aws_vpn_connection:
    lines:
      - {price: vpn}
      - {if: {transit_gateway_id: set}, price: transit-gateway-vpn}
    by_use: {}
  aws_ec2_transit_gateway_vpc_attachment:
    lines: [{price: transit-gateway-vpc}]
    by_use: {}
  aws_networkfirewall_firewall:
    lines: [{price: network-firewall, quantity: [count(subnet_mapping)]}]
    by_use: {}
  aws_route53_resolver_endpoint:
    lines: [{price: resolver-interface, quantity: [count(ip_address)]}]
    by_use: {}
  aws_route53_zone:
    lines: [{price: hosted-zone}]
    by_use: {}
  aws_wafv2_web_acl:
    values:
      rules: {from: [count(rule)], default: 0}
    lines: [{price: waf-acl}, {price: waf-rule, quantity: [rules]}]
    by_use: {}

  aws_db_instance:
    values:
      # The price list's operation stands for the engine, its edition and its license.
      engine:
        from: [engine, replicate_source_db>aws_db_instance.engine]
        as: {mysql: "0002", postgres: "0014", mariadb: "0018", aurora: "0016", aurora-mysql: "0016", aurora-postgresql: "0021", oracle-ee: "0005",
          oracle-ee-cdb: "0005", sqlserver-ex: "0010", sqlserver-web: "0011", sqlserver-se: "0012", sqlserver-ee: "0015"}
      license: {from: [license_model], default: bring-your-own-license, as: {bring-your-own-license: "0019", license-included: "0020"}}
      deployment: {from: [multi_az], default: false, as: {"false": single-az, "true": multi-az}}
      zones: {from: [multi_az], default: false, as: {"false": "", "true": multi-az-}}
      allocated_storage:
        from: [allocated_storage, replicate_source_db>aws_db_instance.allocated_storage, snapshot_identifier>aws_db_snapshot.allocated_storage,
          restore_to_point_in_time.*>aws_db_instance.allocated_storage]
        default: 20
      type: {from: [storage_type], default: default}
      storage: {from: [storage_type], as: {gp2: gp2-storage, gp3: gp3-storage, io1: piops-storage, io2: piops-storage-io2, standard: storageusage}}
      iops: {from: [iops], default: 0}
      provisioned: {from: [iops], default: 1000}
    lines:
      - {if: {engine: {none: [oracle-se2, oracle-se2-cdb]}}, price: "rds/CreateDBInstance:{engine}/{deployment}/{instance_class}"}
      - {if: {engine: [oracle-se2, oracle-se2-cdb]}, price: "rds/CreateDBInstance:{license}/{deployment}/{instance_class}"}
      - {if: {type: {not: default}}, price: "rds-storage/{zones}{storage}", quantity: [allocated_storage]}
      - {if: {type: default, iops: unset}, price: "rds-storage/{zones}gp2-storage", quantity: [allocated_storage]}
      - {if: {type: default, iops: set}, price: "rds-storage/{zones}piops-storage", quantity: [allocated_storage]}
      - {if: {type: default}, price: "rds-iops/{zones}piops", quantity: [iops]}
      - {if: {type: io1}, price: "rds-iops/{zones}piops", quantity: [provisioned]}
      - {if: {type: io2}, price: "rds-iops/{zones}io2-piops", quantity: [provisioned]}
      - {if: {type: gp3, allocated_storage: {below: 400}}, price: "rds-iops/{zones}gp3-piops", quantity: [iops], above: [3000]}
      - {if: {type: gp3, allocated_storage: {above: 399}}, price: "rds-iops/{zones}gp3-piops", quantity: [iops], above: [12000]}
      - {if: {storage_throughput: {above: 500}}}
      - {if: {dedicated_log_volume: set}}
      - {if: {performance_insights_retention_period: {above: 7}}, each: ., like: performance insights}
    left_out: extended support
  aws_rds_cluster:
    lines:
      # Only a Multi-AZ cluster has instances of its own.
      - {if: {db_cluster_instance_class: set}, sized_by: [allocated_storage, iops, storage_type]}
      - {if: {serverlessv2_scaling_configuration.min_capacity: {above: 1}}}
      - {if: {engine_mode: serverless, scaling_configuration.auto_pause: unset}, sized_by: [scaling_configuration.min_capacity]}
    paid_by: [aws_rds_cluster_instance, cluster_identifier]
    by_use: {}
  aws_rds_cluster_instance:
    values:
      engine: {from: [engine], as: {aurora: "0016", aurora-mysql: "0016", aurora-postgresql: "0021"}}
      storage: {from: [cluster_identifier>aws_rds_cluster.storage_type], default: aurora, as: {aurora: rds, aurora-iopt1: rds-io-optimized}}
      minimum: {from: [cluster_identifier>aws_rds_cluster.serverlessv2_scaling_configuration.min_capacity]}
    lines:
      - {if: {instance_class: db.serverless}, price: "{storage}-serverless", quantity: [minimum]}
      - {if: {instance_class: {none: db.serverless}}, price: "{storage}/CreateDBInstance:{engine}/single-az/{instance_class}"}
      - {if: {instance_class: {none: db.serverless}, performance_insights_retention_period: {above: 7}}, each: ., like: performance insights}
    by_use: {instance_class: db.serverless}
    left_out: extended support
  performance insights:
    values:
      cores: {from: [instance_class], part: 3,
        as: {micro: "2", small: "2", medium: "2", large: "2", xlarge: "4", 2xlarge: "8", 4xlarge: "16", 8xlarge: "32", 12xlarge: "48", 16xlarge: "64", 24xlarge: "96"}}
    lines:
      - {price: rds-insights/fmr, quantity: [cores]}
      # A month has 31 days here.
      - {price: rds-insights/amr, quantity: [performance_insights_retention_period, "0.032258", cores], above: [31]}
  aws_docdb_cluster_instance:
    lines:
      - {if: {instance_class: {none: db.serverless}}, price: "docdb/{instance_class}"}
      - {if: {instance_class: db.serverless}, sized_by: [cluster_identifier>aws_docdb_cluster.serverless_v2_scaling_configuration.min_capacity]}
    by_use: {instance_class: db.serverless}
    left_out: extended support
  aws_dynamodb_table:
    lines:
      - {if: {billing_mode: PROVISIONED}, price: dynamodb-read, quantity: [read_capacity]}
      - {if: {billing_mode: PROVISIONED}, price: dynamodb-write, quantity: [write_capacity]}
      - {if: {billing_mode: PROVISIONED}, each: global_secondary_index, like: index of a table}
      - {if: {billing_mode: PROVISIONED, replica: set}}
    by_use: {}
  index of a table:
    lines: [{price: dynamodb-read, quantity: [read_capacity]}, {price: dynamodb-write, quantity: [write_capacity]}]
  aws_elasticache_cluster:
    values:
      engine: {from: [engine, replication_group_id>aws_elasticache_replication_group.engine]}
      node_type: {from: [node_type, replication_group_id>aws_elasticache_replication_group.node_type]}
      nodes: {from: [num_cache_nodes], default: 1}
    lines: [{price: "elasticache/{engine}/{node_type}", quantity: [nodes]}]
    left_out: extended support
  aws_elasticache_replication_group:
    values:
      engine: {from: [engine], default: redis}
      shards: {from: [num_node_groups], default: 1}
      replicas: {from: [replicas_per_node_group], default: 0}
    alternatives: [[num_cache_clusters], [num_node_groups, replicas_per_node_group]]
    lines:
      - {price: "elasticache/{engine}/{node_type}", quantity: [shards]}
      - {price: "elasticache/{engine}/{node_type}", quantity: [shards, replicas]}
      - {if: {num_cache_clusters: set}, price: "elasticache/{engine}/{node_type}", quantity: [num_cache_clusters], above: [shards, shards * replicas]}
    left_out: extended support
  aws_opensearch_domain:
    values:
      nodes: {from: [cluster_config.instance_count], default: 1}
      masters: {from: [cluster_config.dedicated_master_count], default: 3}
      volume_type: {from: [ebs_options.volume_type], default: gp3, as: {io1: piops, standard: magnetic}}
      iops: {from: [ebs_options.iops], default: 0}
    lines:
      - {price: "opensearch/{cluster_config.instance_type}", quantity: [nodes]}
      - {if: {cluster_config.dedicated_master_enabled: set}, price: "opensearch/{cluster_config.dedicated_master_type}", quantity: [masters]}
      - {if: {cluster_config.warm_enabled: set}, price: "opensearch/{cluster_config.warm_type}", quantity: [cluster_config.warm_count]}
      - {if: {ebs_options.ebs_enabled: set}, price: "opensearch-storage/{volume_type}", quantity: [ebs_options.volume_size, nodes]}
      - {if: {volume_type: piops}, price: opensearch-iops/piops, quantity: [iops, nodes]}
      - {if: {volume_type: gp3}, price: opensearch-iops/gp3-piops, quantity: [iops, nodes], above: [3000]}
    left_out: extended support
  aws_redshift_cluster:
    values:
      nodes: {from: [number_of_nodes], default: 1}
    lines:
      - {price: "redshift/{node_type}", quantity: [nodes]}
      - {if: {multi_az: set}, price: "redshift/{node_type}", quantity: [nodes]}
    by_use: {}

  aws_msk_cluster:
    values:
      volume_size: {from: [broker_node_group_info.storage_info.ebs_storage_info.volume_size], default: 1000}
    lines:
      - {price: "msk/{broker_node_group_info.instance_type}", quantity: [number_of_broker_nodes]}
      - {price: msk-storage, quantity: [volume_size, number_of_broker_nodes]}
  aws_mq_broker:
    values:
      size: {from: [host_instance_type], as: {mq.m5.2xlarge: mq.m5.2xl, mq.m5.4xlarge: mq.m5.4xl}}
      active: {from: [deployment_mode], default: SINGLE_INSTANCE, as: {SINGLE_INSTANCE: single-az, ACTIVE_STANDBY_MULTI_AZ: multi-az}}
      rabbit: {from: [deployment_mode], default: SINGLE_INSTANCE, as: {SINGLE_INSTANCE: single-instance, CLUSTER_MULTI_AZ: 3-instance}}
    lines:
      - {if: {engine_type: {none: {matches: "(?i)rabbit"}}}, price: "mq/{active}/{size}"}
      - {if: {engine_type: {matches: "(?i)rabbit"}}, price: "mq/rabbitmq-{rabbit}/{size}"}
    by_use: {}
  aws_kinesis_stream:
    lines: [{if: {stream_mode_details.stream_mode: {none: ON_DEMAND}}, price: kinesis-shard, quantity: [shard_count]}]
    by_use: {}

  aws_kms_key:
    lines: [{price: kms-key}]
  aws_kms_replica_key:
    lines: [{price: kms-key}]
  aws_secretsmanager_secret:
    values:
      copies: {from: [count(replica)], default: 0}
    lines: [{price: secret}, {price: secret, quantity: [copies]}]
  aws_acmpca_certificate_authority:
    values:
      mode: {from: [usage_mode], default: GENERAL_PURPOSE, as: {GENERAL_PURPOSE: private-ca, SHORT_LIVED_CERTIFICATE: private-ca-short-lived}}
    lines: [{price: "{mode}"}]
    by_use: {}
  aws_cloudwatch_metric_alarm:
    values:
      metrics: {from: [count(metric_query.metric)], default: 1}
    lines:
      - {if: {period: {none: [10, 20, 30]}}, price: alarm, quantity: [metrics]}
      - {if: {period: [10, 20, 30]}, price: alarm-high-resolution}

  aws_api_gateway_stage:
    lines: [{if: {cache_cluster_enabled: set}, sized_by: [cache_cluster_size]}]
  aws_efs_file_system:
    lines: [{if: {throughput_mode: provisioned}, sized_by: [provisioned_throughput_in_mibps]}]
    by_use: {}

  # A minimum is a fixed cost. That of a usual pair of tasks, or of a small table, counts as use.
  aws_appautoscaling_target:
    lines:
      - {if: {service_namespace: {none: dynamodb}, min_capacity: {above: 2}}}
      - {if: {service_namespace: dynamodb, min_capacity: {above: 100}}}
  aws_appautoscaling_scheduled_action:
    lines: [{if: {scalable_target_action.min_capacity: {above: 2}}}]
  aws_autoscaling_schedule:
    lines: [{if: {min_size: {above: 2}}}, {if: {desired_capacity: {above: 2}}}]
  aws_elasticache_serverless_cache:
    lines: [{if: {cache_usage_limits.data_storage.minimum: {above: 1}}}, {if: {cache_usage_limits.ecpu_per_second.minimum: set}}]
    by_use: {}

costly: [aws_apprunner_service, aws_appstream_fleet, aws_appstream_image_builder, aws_appsync_api_cache,
  aws_athena_capacity_reservation, aws_bedrock_provisioned_model_throughput, aws_cloudfront_anycast_ip_list, aws_cloudhsm_v2_hsm, aws_cloudsearch_domain,
  aws_codebuild_fleet, aws_dax_cluster, aws_db_proxy, aws_directory_service_directory, aws_dms_replication_instance, aws_docdbelastic_cluster,
  aws_dx_connection, aws_dx_hosted_connection, aws_dx_lag, aws_dynamodb_global_secondary_index, aws_dynamodb_table_replica, aws_ebs_fast_snapshot_restore,
  aws_ebs_volume_copy, aws_ec2_capacity_*reservation, aws_ec2_client_vpn_network_association, aws_ec2_fleet, aws_ec2_traffic_mirror_session,
  aws_ec2_transit_gateway_connect, aws_ec2_transit_gateway_peering_attachment, aws_ecs_express_gateway_service, aws_ecs_task_set, aws_eks_capability,
  aws_elastic_beanstalk_environment, aws_elasticsearch_domain, aws_emr_cluster, aws_emr_instance_fleet, aws_emr_instance_group, aws_fms_policy,
  aws_fsx_*_file_system, aws_fsx_file_cache, aws_globalaccelerator_accelerator, aws_glue_dev_endpoint, aws_kendra_index, aws_kms_custom_key_store,
  aws_lambda_provisioned_concurrency_config, aws_lightsail_container_service, aws_lightsail_database, aws_lightsail_instance, aws_memorydb_cluster,
  aws_msk_replicator, aws_msk_serverless_cluster, aws_mskconnect_connector, aws_mwaa_environment, aws_neptune_cluster_instance, aws_neptunegraph_graph,
  aws_networkfirewall_vpc_endpoint_association, aws_opensearchserverless_collection, aws_osis_pipeline, aws_rds_shard_group, aws_route53_traffic_policy_instance,
  aws_sagemaker_endpoint, aws_sagemaker_notebook_instance, aws_savingsplans_savings_plan, aws_shield_subscription, aws_spot_fleet_request,
  aws_spot_instance_request, aws_timestreaminfluxdb_db_*, aws_transfer_server, aws_transfer_web_app, aws_vpc_endpoint_subnet_association,
  aws_vpc_route_server_endpoint, aws_vpclattice_service, aws_vpn_concentrator, aws_workspaces_workspace, aws_*_reserved_*]

# Some of these also have a fixed price of about a dollar, such as a health check, or of three, such as a dashboard.
by_use: [aws_amplify_app, aws_api_gateway_rest_api, aws_apigatewayv2_api, aws_appautoscaling_policy, aws_appsync_graphql_api, aws_athena_workgroup,
  aws_autoscaling_policy, aws_backup_plan, aws_backup_vault, aws_batch_compute_environment, aws_cloudfront_distribution,
  aws_cloudfront_function, aws_cloudtrail, aws_cloudtrail_event_data_store, aws_cloudwatch_composite_alarm, aws_cloudwatch_dashboard,
  aws_cloudwatch_event_archive, aws_cloudwatch_event_bus, aws_cloudwatch_log_group, aws_cloudwatch_log_metric_filter, aws_cloudwatch_metric_stream,
  aws_codebuild_project, aws_codepipeline, aws_cognito_user_pool, aws_config_config_rule, aws_config_configuration_recorder,
  aws_db_instance_automated_backups_replication, aws_db_*snapshot*, aws_docdb_cluster, aws_ebs_snapshot, aws_ebs_snapshot_copy, aws_ecr_repository,
  aws_eks_fargate_profile, aws_flow_log, aws_glue_crawler, aws_glue_job, aws_guardduty_detector*,
  aws_kinesis_firehose_delivery_stream, aws_lambda_function, aws_pipes_pipe, aws_prometheus_workspace, aws_route53_health_check, aws_s3_bucket,
  aws_s3_bucket_accelerate_configuration, aws_s3_bucket_analytics_configuration, aws_s3_bucket_intelligent_tiering_configuration, aws_s3_bucket_inventory,
  aws_s3_bucket_metric, aws_s3_bucket_replication_configuration, aws_s3_directory_bucket, aws_s3_*object, aws_scheduler_schedule, aws_securityhub_account,
  aws_service_discovery_*, aws_sfn_state_machine, aws_sns_topic, aws_sqs_queue, aws_synthetics_canary, aws_wafv2_rule_group, aws_wafv2_web_acl_rule*]

free: [archive_*, github_*, local_*, null_*, postgresql_*, random_*, terraform_data, time_*, tls_*, vault_*,
  aws_*_parameter_group, aws_*_policy, aws_*_policy_attachment, aws_*_subnet_group, aws_*_tag,
  aws_account_*, aws_acm_certificate*, aws_api_gateway_*, aws_apigatewayv2_*, aws_appconfig_*, aws_athena_*, aws_autoscaling_*, aws_backup_selection,
  aws_backup_vault_*, aws_budgets_*, aws_cloudfront_key_group, aws_cloudfront_origin_access_*, aws_cloudfront_public_key, aws_cloudwatch_event_*,
  aws_cloudwatch_log_*, aws_cloudwatch_query_definition, aws_codedeploy_*, aws_cognito_*, aws_config_configuration_recorder_status, aws_config_delivery_channel,
  aws_customer_gateway, aws_db_event_subscription,
  aws_db_instance_role_association, aws_db_option_group, aws_db_proxy_*target*, aws_default_*, aws_dynamodb_table_item, aws_ebs_default_kms_key,
  aws_ebs_encryption_by_default, aws_ec2_managed_prefix_list*, aws_ec2_transit_gateway, aws_ec2_transit_gateway_route*, aws_ecr_*, aws_ecs_capacity_provider,
  aws_ecs_cluster*, aws_ecs_task_definition, aws_efs_access_point, aws_efs_mount_target, aws_egress_only_internet_gateway, aws_eip_association,
  aws_eks_access_*, aws_eks_addon, aws_eks_identity_provider_config, aws_eks_pod_identity_association, aws_elasticache_user*, aws_glue_catalog_*, aws_iam_*,
  aws_identitystore_*, aws_internet_gateway*, aws_key_pair, aws_kms_alias, aws_kms_grant, aws_lambda_alias, aws_lambda_event_source_mapping,
  aws_lambda_function_*, aws_lambda_layer_version*, aws_lambda_permission, aws_launch_configuration, aws_launch_template, aws_lb_listener*,
  aws_lb_target_group*, aws_main_route_table_association, aws_mq_configuration, aws_msk_configuration, aws_network_acl*, aws_network_interface*,
  aws_organizations_*, aws_placement_group, aws_ram_*, aws_rds_cluster_endpoint, aws_rds_cluster_role_association, aws_resourcegroups_*, aws_route,
  aws_route53_record*, aws_route53_resolver_rule*, aws_route53_zone_association, aws_route_table*, aws_s3_access_point, aws_s3_account_public_access_block,
  aws_s3_bucket_*, aws_scheduler_schedule_group, aws_secretsmanager_secret_*, aws_security_group*, aws_ses_*, aws_sns_topic_*, aws_sqs_queue_*,
  aws_ssm_association, aws_ssm_document, aws_ssm_maintenance_window*, aws_ssm_parameter, aws_ssoadmin_*, aws_subnet, aws_volume_attachment, aws_vpc,
  aws_vpc_dhcp_options*, aws_vpc_endpoint_route_table_association, aws_vpc_endpoint_security_group_association, aws_vpc_endpoint_service*,
  aws_vpc_ipv*_cidr_block_association, aws_vpc_peering_connection*, aws_vpc_security_group_*, aws_vpn_connection_route, aws_vpn_gateway*, aws_wafv2_*]
