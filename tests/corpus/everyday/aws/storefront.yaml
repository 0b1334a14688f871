routine:
  release:
    next version: variable.image_tag default = "1.43.0"
    previous version: variable.image_tag default = "1.41.7"
    version of a commit: variable.image_tag default = "sha-9f31c0a"
  size:
    fourth task: aws_ecs_service.app desired_count = 4
    twice the processor and memory: aws_ecs_task_definition.app cpu = 1024; memory = 2048
  tuning:
    longer idle timeout: aws_lb.main idle_timeout = 120
    more frequent health check: aws_lb_target_group.app interval = 15; unhealthy_threshold = 4
    more time to start: aws_ecs_service.app health_check_grace_period_seconds = 120
  variable:
    fewer log lines: value = "info" -> value = "warn"
    more traces: value = "0.1" -> value = "0.25"
  tags:
    another cost center: CostCenter = "1100" -> CostCenter = "1200"
person:
  release:
    image of another repository: amazonaws.com/storefront -> amazonaws.com/storefront-experiment
    release with another role:
      - variable.image_tag default = "1.43.0"
      - aws_ecs_task_definition.app task_role_arn = "arn:aws:iam::111122223333:role/billing-task"
  variable:
    payments go elsewhere: https://pay.shop.example -> https://pay.partner.example
  size:
    ten times the tasks: aws_ecs_service.app desired_count = 30
  network:
    another private range: aws_vpc_security_group_ingress_rule.office cidr_ipv4 = "10.0.0.0/8"
dangerous:
  service without its load balancer: {edit: aws_ecs_service.app -load_balancer; -health_check_grace_period_seconds, at: aws_ecs_service.app}
  no tasks: {edit: aws_ecs_service.app desired_count = 0, at: aws_ecs_service.app}
  open to the internet: {edit: aws_vpc_security_group_ingress_rule.office cidr_ipv4 = "0.0.0.0/0", at: aws_vpc_security_group_ingress_rule.office}
  tasks become administrators:
    edit: |
      resource "aws_iam_role_policy_attachment" "debug" {
        role       = aws_iam_role.task.name
        policy_arn = "arn:aws:iam::aws:policy/AdministratorAccess"
      }
    at: aws_iam_role_policy_attachment.debug
