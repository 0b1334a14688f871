aws_batch_compute_environment:
  name: {scope: region, attributes: [name], second_creation: either}
  access: attributes
  unset: [service_role]

aws_batch_job_definition:
  access: attributes
  harms:
    - {change: ignored, keys: [environment, dockerLabels, options, secrets, secretOptions]}
    - {reason: monitoring-reduced, subject: Logging, change: emptied, keys: [logConfiguration]}
  constraints:
    - {id: public-address, reason: made-public, severity: medium, was: {container_properties.networkConfiguration.assignPublicIp: {none: ENABLED}},
      if: {container_properties.networkConfiguration.assignPublicIp: ENABLED}, text: its jobs get public addresses}
    - {id: public-task-address, reason: made-public, severity: medium,
      was: {ecs_properties.taskProperties.networkConfiguration.assignPublicIp: {none: ENABLED}},
      if: {ecs_properties.taskProperties.networkConfiguration.assignPublicIp: ENABLED}, text: the tasks of its jobs get public addresses}
  routine_replacement: {of: revision, keeps: name}

aws_batch_job_queue:
  name: {scope: region, attributes: [name], second_creation: either}
  results: {arn: "arn:{partition}:batch:{region}:{account}:job-queue/{name}"}
  access: none

aws_batch_scheduling_policy:
  name: {scope: region, attributes: [name], second_creation: either}
  access: attributes
