routine:
  release:
    next version: variable.release default = "2.8.0"
    previous version: variable.release default = "2.6.4"
    version of a commit: variable.release default = "sha-5be20d1"
  size:
    fourth task: module.service replicas = 4
    larger tasks: module.service cpu = 512; memory = 1024
  tuning:
    slower rollout: module.service rollout = { max_percent = 150 }
  variable:
    fewer log lines: '"info" -> "warn"'
person:
  release:
    image of another repository: com/checkout -> com/checkout-trial
    release with a provisioner: [variable.release default = "2.8.0", module.service smoke_test = "echo ready"]
    release with fault injection: [variable.release default = "2.8.0", module.service fault_injection = true]
    definition from outside the module: module.service own_definition = false; definition_arn = "arn:aws:ecs:eu-central-1:111122223333:task-definition/billing:4"
  variable:
    payments go elsewhere: pay.shop.example -> pay.partner.example
dangerous:
  no tasks: {edit: module.service replicas = 0, at: 'module.service.aws_ecs_service.this[0]'}
  service switched off: {edit: module.service create = false, destroys: 'module.service.aws_ecs_service.this[0]'}
