aws_batch_compute_environment:
  name: {scope: region, attributes: [name], second_creation: either}
  access: attributes
  unset: [service_role]

aws_batch_job_definition:
  access: attributes
  harms:
    - {change: ignored, keys: [environment, dockerLabels, options, secrets, secretOptions]}
    - {reason: monitoring-reduced, subject: Logging, change: emptied, keys: [logConfiguration]}

aws_batch_job_queue:
  name: {scope: region, attributes: [name], second_creation: either}
  results: {arn: "arn:{partition}:batch:{region}:{account}:job-queue/{name}"}
  access: none

aws_batch_scheduling_policy:
  name: {scope: region, attributes: [name], second_creation: either}
  access: attributes
