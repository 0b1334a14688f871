aws_ecs_account_setting_default:
  name: {scope: region, attributes: [name], second_creation: overwrites}
  access: none

aws_ecs_capacity_provider:
  name: {scope: region, attributes: [name], second_creation: either}
  access: attributes

aws_ecs_cluster:
  name: {scope: region, attributes: [name], second_creation: either}
  id_repeats: arn
  results: {arn: "arn:{partition}:ecs:{region}:{account}:cluster/{name}"}
  access: attributes
  refers:
    - {to: configuration.execute_command_configuration.kms_key_id, kinds: [key], same_region: true, needed: to-run}
    - {to: configuration.execute_command_configuration.log_configuration.cloud_watch_log_group_name, kinds: [log-group], needed: to-run}

aws_ecs_cluster_capacity_providers:
  name: {scope: region, attributes: [cluster_name], second_creation: overwrites}
  access: none

aws_ecs_express_gateway_service: {access: exposes}

aws_ecs_service:
  name: {scope: region, attributes: [cluster, name], second_creation: either}
  access: attributes
  access_sentences:
    - {attribute: network_configuration, if: {network_configuration.assign_public_ip: true}, grade: public, may_be: any,
       text: The tasks of <the service> get public IP addresses}
    - {attribute: network_configuration, may_be: public, text: "<The service> joins|join security group {network_configuration.security_groups}"}
    - {attribute: enable_execute_command, if: {enable_execute_command: true}, may_be: administrative,
       text: <The service> allows shells in its containers (ECS Exec)}
  unset: [iam_role]
  harms:
    - {reason: safeguard-removed, subject: Redundancy, change: fewer, paths: [network_configuration.subnets]}
    - {reason: safeguard-removed, subject: On-demand capacity, change: {down: [[ON_DEMAND, FARGATE], [SPOT, FARGATE_SPOT]]},
       paths: [capacity_provider_strategy.capacity_provider]}
    - {reason: service-stopped, subject: Load balancing, change: fewer, paths: [.load_balancer, .vpc_lattice_configurations]}
    - {reason: service-stopped, subject: Service discovery, change: fewer, paths: [.service_registries, .service_connect_configuration]}
    - {reason: service-disrupted, subject: "{} will|will match different requests", change: {loses: [target_group_arn]}, paths: [.load_balancer]}
  needs:
    - {id: traffic, each: load_balancer, groups: .network_configuration.security_groups, to: target_group_arn, ports: [container_port]}
    - {id: commands, if: {enable_execute_command: true}, role: task_definition>aws_ecs_task_definition.task_role_arn, to: enable_execute_command,
      actions: [ssmmessages:CreateControlChannel], verb: run commands in its tasks, is_guess: true}
  constraints:
    - {id: unknown-container, if: {load_balancer.container_name: {not: {among: task_definition>aws_ecs_task_definition.container_definitions.name}}},
      text: "the task definition has no container with the load balancer's `container_name`"}
    - {id: unknown-port,
      if: {load_balancer.container_port: {not: {among: task_definition>aws_ecs_task_definition.container_definitions.portMappings.containerPort}}},
      text: "no container of the task definition maps the load balancer's `container_port`"}
    - {id: no-network, if: {task_definition>aws_ecs_task_definition.network_mode: awsvpc, deployment_controller.type: {none: EXTERNAL},
      count(network_configuration): 0}, text: "a task in the network mode awsvpc needs a `network_configuration`"}
    - {id: instance-targets, if: {task_definition>aws_ecs_task_definition.network_mode: awsvpc,
      load_balancer.target_group_arn>aws_lb_target_group.target_type: instance},
      text: "a task in the network mode awsvpc needs a target group with the `target_type` ip"}
    - {id: fargate-network, if: {launch_type: FARGATE, task_definition>aws_ecs_task_definition.network_mode: [bridge, host, none]},
      text: "Fargate needs a `task_definition` in the network mode awsvpc"}
    - {id: fargate-daemon, if: {launch_type: FARGATE, scheduling_strategy: DAEMON}, text: "Fargate does not take the `scheduling_strategy` DAEMON"}
    - {id: no-room-to-deploy, if: {scheduling_strategy: REPLICA, deployment_controller.type: {none: {not: ECS}}, deployment_minimum_healthy_percent: 100,
      deployment_maximum_percent: 100}, text: "with both percentages at 100, no task can be replaced"}
    # ECS rounds the maximum down, and the minimum up.
    - {id: no-room-for-a-task, if: {scheduling_strategy: REPLICA, deployment_controller.type: {none: {not: ECS}}, desired_count: {above: 0},
      desired_count * 100 - desired_count * deployment_minimum_healthy_percent: {below: 100},
      desired_count * deployment_maximum_percent - desired_count * 100: {below: 100}, deployment_maximum_percent: {above: deployment_minimum_healthy_percent}},
      text: "with this `desired_count`, the percentages leave no room to start or stop a task",
      fix: "Raise `deployment_maximum_percent`, or lower `deployment_minimum_healthy_percent`."}
    - {id: tag-value, if: {tags_all.*: {matches: '[,;&()''"!?#%<>*]'}}, text: "the value of a tag can have only letters, digits, spaces and _.:/=+-@"}
    - {id: public-address-on-ec2, if: {launch_type: EC2, network_configuration.assign_public_ip: true}, text: "only Fargate takes `assign_public_ip`"}
  is_entry_point: true
  unsent:
    - {attributes: [desired_count]}
    - {attributes: [task_definition]}
  refers:
    - {to: cluster, kinds: [ecs-cluster], same_region: true}
    - {to: load_balancer.target_group_arn, kinds: [target-group], same_region: true}
    - {to: network_configuration.subnets, kinds: [subnet]}
    - {to: network_configuration.security_groups, kinds: [security-group]}

aws_ecs_tag:
  name: {scope: global, attributes: [resource_arn, key], second_creation: overwrites}
  access: none

aws_ecs_task_definition:
  results:
    id: "{family}"
    arn_without_revision: "arn:{partition}:ecs:{region}:{account}:task-definition/{family}"
    arn: "{arn_without_revision}:{generated}"
  access: attributes
  access_sentences:
    - {attribute: task_role_arn, may_be: administrative, text: "<The task definition> runs|run as role {task_role_arn}"}
    - {attribute: execution_role_arn, may_be: administrative, text: "<The task definition> uses|use execution role {execution_role_arn}"}
  harms:
    - {change: ignored, keys: [environment, dockerLabels, options, secrets, secretOptions]}
    - {reason: monitoring-reduced, subject: Logging, change: emptied, keys: [logConfiguration]}
  deletion: {skipped_by: skip_destroy, disposable: true}
  needs:
    - {id: secret, role: execution_role_arn, to: container_definitions.secrets.valueFrom, type: aws_secretsmanager_secret,
      actions: [secretsmanager:GetSecretValue], verb: read}
    - {id: parameter, role: execution_role_arn, to: container_definitions.secrets.valueFrom, type: aws_ssm_parameter, by_name: true,
      actions: [ssm:GetParameters], verb: read}
    - {id: secret-key, role: execution_role_arn, to: container_definitions.secrets.valueFrom>aws_secretsmanager_secret.kms_key_id, type: aws_kms_key,
      by_name: true, actions: [kms:Decrypt], verb: decrypt a secret with}
    - {id: parameter-key, role: execution_role_arn, to: container_definitions.secrets.valueFrom>aws_ssm_parameter.key_id, type: aws_kms_key, by_name: true,
      actions: [kms:Decrypt], verb: decrypt a parameter with}
    - {id: registry-secret, role: execution_role_arn, to: container_definitions.repositoryCredentials.credentialsParameter, type: aws_secretsmanager_secret,
      actions: [secretsmanager:GetSecretValue], verb: read}
    - {id: image, if: {requires_compatibilities: FARGATE}, role: execution_role_arn, to: container_definitions.image, type: aws_ecr_repository,
      actions: [ecr:BatchGetImage, ecr:GetDownloadUrlForLayer, ecr:GetAuthorizationToken], verb: pull from}
    - {id: logs, if: {requires_compatibilities: FARGATE}, role: execution_role_arn, to: container_definitions.logConfiguration.options.awslogs-group,
      type: aws_cloudwatch_log_group, by_name: true, below: ":log-stream:*", actions: [logs:CreateLogStream, logs:PutLogEvents], verb: write to}
    - {id: execution-role, service: ecs-tasks.amazonaws.com, to: execution_role_arn, type: aws_iam_role, actions: [sts:AssumeRole], verb: assume}
    - {id: task-role, service: ecs-tasks.amazonaws.com, to: task_role_arn, type: aws_iam_role, actions: [sts:AssumeRole], verb: assume}
    - {id: named-queue, role: task_role_arn, to: container_definitions.environment.value, type: aws_sqs_queue, actions: ["sqs:*"], verb: use, is_guess: true}
    - {id: named-topic, role: task_role_arn, to: container_definitions.environment.value, type: aws_sns_topic, actions: ["sns:*"], verb: use, is_guess: true}
    - {id: named-table, role: task_role_arn, to: container_definitions.environment.value, type: aws_dynamodb_table, by_name: true, actions: ["dynamodb:*"],
      verb: use, is_guess: true}
    - {id: named-bucket, role: task_role_arn, to: container_definitions.environment.value, type: aws_s3_bucket, by_name: true, actions: ["s3:*"], verb: use,
      is_guess: true}
    - {id: named-secret, role: task_role_arn, to: container_definitions.environment.value, type: aws_secretsmanager_secret, actions: ["secretsmanager:*"],
      verb: use, is_guess: true}
  constraints:
    - {id: fargate-256, if: {requires_compatibilities: FARGATE, cpu: 256, memory: {all: [{above: 0}, {not: [512, 1024, 2048]}]}},
      text: "with 0.25 vCPU, Fargate takes a `memory` of 512, 1024 or 2048 MiB"}
    - {id: fargate-512, if: {requires_compatibilities: FARGATE, cpu: 512, memory: {all: [{above: 0}, {not: {steps: [1024, 4096, 1024]}}]}},
      text: "with 0.5 vCPU, Fargate takes a `memory` of 1024 to 4096 MiB, in steps of 1024"}
    - {id: fargate-1024, if: {requires_compatibilities: FARGATE, cpu: 1024, memory: {all: [{above: 0}, {not: {steps: [2048, 8192, 1024]}}]}},
      text: "with 1 vCPU, Fargate takes a `memory` of 2048 to 8192 MiB, in steps of 1024"}
    - {id: fargate-2048, if: {requires_compatibilities: FARGATE, cpu: 2048, memory: {all: [{above: 0}, {not: {steps: [4096, 16384, 1024]}}]}},
      text: "with 2 vCPU, Fargate takes a `memory` of 4096 to 16384 MiB, in steps of 1024"}
    - {id: fargate-4096, if: {requires_compatibilities: FARGATE, cpu: 4096, memory: {all: [{above: 0}, {not: {steps: [8192, 30720, 1024]}}]}},
      text: "with 4 vCPU, Fargate takes a `memory` of 8192 to 30720 MiB, in steps of 1024"}
    - {id: fargate-8192, if: {requires_compatibilities: FARGATE, cpu: 8192, memory: {all: [{above: 0}, {not: {steps: [16384, 61440, 4096]}}]}},
      text: "with 8 vCPU, Fargate takes a `memory` of 16384 to 61440 MiB, in steps of 4096"}
    - {id: fargate-16384, if: {requires_compatibilities: FARGATE, cpu: 16384, memory: {all: [{above: 0}, {not: {steps: [32768, 122880, 8192]}}]}},
      text: "with 16 vCPU, Fargate takes a `memory` of 32768 to 122880 MiB, in steps of 8192"}
    - {id: fargate-32768, if: {requires_compatibilities: FARGATE, cpu: 32768, memory: {all: [{above: 0}, {not: [61440, 122880, 249856]}]}},
      text: "with 32 vCPU, Fargate takes a `memory` of 61440, 122880 or 249856 MiB"}
    - {id: fargate-no-cpu, if: {requires_compatibilities: FARGATE, cpu: unset}, text: "Fargate needs the task's `cpu`"}
    - {id: fargate-no-memory, if: {requires_compatibilities: FARGATE, memory: unset}, text: "Fargate needs the task's `memory`"}
    - {id: fargate-network, if: {requires_compatibilities: FARGATE, network_mode: [bridge, host, none]}, text: "Fargate needs the `network_mode` awsvpc"}
    - {id: fargate-log-driver, if: {requires_compatibilities: FARGATE, container_definitions.logConfiguration.logDriver: [json-file, syslog, journald, gelf,
      fluentd]}, text: "Fargate's `logDriver` must be awslogs, splunk or awsfirelens"}
    - {id: container-memory, if: {memory: {above: 0}, container_definitions.memory: {above: memory}}, text: "a container's `memory` cannot exceed the task's"}
    - {id: container-reservations, if: {memory: {above: 0}, sum(container_definitions.memoryReservation): {above: memory}},
      text: "the containers' `memoryReservation` adds up to more than the task's `memory`"}
    - {id: container-cpu, if: {cpu: {above: 127}, sum(container_definitions.cpu): {above: cpu}}, text: "the containers' `cpu` adds up to more than the task's"}
    - {id: reservation-above-limit, each: container_definitions, if: {memory: {above: 0}, memoryReservation: {above: memory}},
      text: "the `memoryReservation` of {block} cannot exceed its `memory`"}
    - {id: container-names, if: {container_definitions.name: repeated}, text: "two containers have the same `name`"}
    - {id: no-essential, if: {count(container_definitions.name): {all: [{above: 0}, {among: count(container_definitions.essential)}]},
      container_definitions.essential: {none: true}}, text: "at least one container must be `essential`"}
    - {id: host-port, each: container_definitions.portMappings,
      if: {.network_mode: [awsvpc, host], hostPort: {all: [{above: 0}, {not: {among: containerPort}}]}},
      text: "in this network mode, `hostPort` must equal `containerPort`"}
    - {id: unknown-dependency, if: {container_definitions.dependsOn.containerName: {not: {among: container_definitions.name}}},
      text: "`dependsOn` names a container that the task lacks"}
    - {id: unknown-volume, if: {container_definitions.mountPoints.sourceVolume: {not: {among: volume.name}}},
      text: "`sourceVolume` names a `volume` that the task lacks"}
    - {id: secrets-without-role, if: {container_definitions.secrets.name: set, execution_role_arn: unset},
      text: "a container's `secrets` need an `execution_role_arn`"}
    - {id: awslogs-group, each: container_definitions, if: {logConfiguration.logDriver: awslogs, logConfiguration.options.awslogs-group: unset},
      text: "the awslogs driver of {block} needs the option `awslogs-group`"}
    - {id: secret-name, each: container_definitions, if: {secrets.name: {any: [repeated, {among: environment.name}]}},
      text: "the name of a secret must differ from each other secret and variable"}
    - {id: fargate-stop-timeout, if: {requires_compatibilities: FARGATE, container_definitions.stopTimeout: {above: 120}},
      text: "Fargate takes a `stopTimeout` of at most 120 seconds"}
    - {id: fargate-privileged, if: {requires_compatibilities: FARGATE, container_definitions.privileged: true}, text: "Fargate runs no `privileged` container"}
    - {id: check-retries, if: {container_definitions.healthCheck.retries: {above: 10}}, text: "a `healthCheck` takes at most 10 `retries`"}
    - {id: check-start, if: {container_definitions.healthCheck.startPeriod: {above: 300}}, text: "a `healthCheck` takes a `startPeriod` of at most 300 seconds"}
  routine_replacement: {of: revision, keeps: family}
  refers:
    - {to: execution_role_arn, kinds: [role], needed: to-run}
    - {to: task_role_arn, kinds: [role], needed: to-run}
    - {to: container_definitions.image, kinds: [image-tag, image-digest], needed: to-run}
    - {to: container_definitions.secrets.valueFrom, kinds: [parameter, secret], needed: to-run}
    - {to: container_definitions.repositoryCredentials.credentialsParameter, kinds: [secret], needed: to-run}
    - {to: container_definitions.logConfiguration.options.awslogs-group, kinds: [log-group], needed: to-run,
      region: container_definitions.logConfiguration.options.awslogs-region, unless: {container_definitions.logConfiguration.options.awslogs-create-group: "true"}}
    - {to: volume.efs_volume_configuration.file_system_id, kinds: [file-system], needed: to-run}

aws_ecs_task_set:
  access: attributes
  unset: [external_id]
  harms:
    - {reason: service-stopped, subject: Load balancing, change: fewer, paths: [.load_balancer]}
    - {reason: service-stopped, subject: Service discovery, change: fewer, paths: [.service_registries]}
