routine:
  release:
    next version of both workers: variable.release default = "v32"
    next version of the sidecar: metrics:1.4.0 -> metrics:1.4.1
  size:
    third task for each: module.worker replicas = 3
    more memory: module.worker memory = 1024
  variable:
    larger batches: '"20" -> "30"'
  retention:
    logs kept longer: module.worker log_days = 90
person:
  release:
    release with another role: [variable.release default = "v32", role/worker -> role/billing]
    release with the module's own role: [variable.release default = "v32", module.worker own_role = true]
    release with another command: [variable.release default = "v32", '"work", -> "purge",']
    release with shell access: [variable.release default = "v32", module.worker shell_access = true]
    release whose definition depends on a file:
      - variable.release default = "v32"
      - module.worker own_definition = !fileexists("${path.module}/pinned"); definition_arn = "arn:aws:ecs:eu-central-1:111122223333:task-definition/billing:4"
dangerous:
  public addresses: {edit: module.worker public_ip = true, at: 'module.worker["mail"].aws_ecs_service.this[0]'}
