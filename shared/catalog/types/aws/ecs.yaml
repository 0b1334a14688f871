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
    - {attribute: network_configuration, may_be: public, text: "<The service> joins security group {network_configuration.security_groups}"}
    - {attribute: enable_execute_command, if: {enable_execute_command: true}, may_be: administrative,
       text: <The service> allows shells in its containers (ECS Exec)}
  unset: [iam_role]
  harms:
    - {reason: safeguard-removed, subject: Redundancy, change: fewer, paths: [network_configuration.subnets]}
    - {reason: safeguard-removed, subject: On-demand capacity, change: {down: [[ON_DEMAND, FARGATE], [SPOT, FARGATE_SPOT]]},
       paths: [capacity_provider_strategy.capacity_provider]}
    - {reason: service-stopped, subject: Load balancing, change: fewer, paths: [.load_balancer, .vpc_lattice_configurations]}
    - {reason: service-stopped, subject: Service discovery, change: fewer, paths: [.service_registries, .service_connect_configuration]}
    - {reason: service-disrupted, subject: "{} will match different requests", change: {loses: [target_group_arn]}, paths: [.load_balancer]}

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
    - {attribute: task_role_arn, may_be: administrative, text: "<The task definition> runs as role {task_role_arn}"}
    - {attribute: execution_role_arn, may_be: administrative, text: "<The task definition> uses execution role {execution_role_arn}"}
  harms:
    - {change: ignored, keys: [environment, dockerLabels, options, secrets, secretOptions]}
    - {reason: monitoring-reduced, subject: Logging, change: emptied, keys: [logConfiguration]}
  deletion: {skipped_by: skip_destroy, disposable: true}

aws_ecs_task_set:
  access: attributes
  unset: [external_id]
  harms:
    - {reason: service-stopped, subject: Load balancing, change: fewer, paths: [.load_balancer]}
    - {reason: service-stopped, subject: Service discovery, change: fewer, paths: [.service_registries]}
