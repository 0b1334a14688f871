# Model-labelled changes that public teams reverted or had to fix, written anew, with the contents of their accounts. record.py explains the fields.
# Held out: whoever writes rules must not read this file or its plans.
cases:
- name: gateway-endpoints-on-unused-route-table
  what: Outbound traffic is sent through a new firewall while the gateway endpoints sit only on the main route table, which no subnet uses, so S3 and DynamoDB
    traffic meets the firewall
  source: cds-snc/forms-terraform 1f754204, fixed in 3cf52e18
  about:
  - aws_route_table.public
  - aws_vpc_endpoint.s3
  - aws_vpc_endpoint.dynamodb
  broke: runtime
  inferred: true
  knowledge: plan
  account:
  - type: aws_vpc_endpoint_service
    name: com.amazonaws.eu-west-1.s3
  - type: aws_vpc_endpoint_service
    name: com.amazonaws.eu-west-1.dynamodb
  before: |
    resource "aws_vpc" "core" {
      cidr_block = "10.44.0.0/16"
      enable_dns_hostnames = true
    }
    resource "aws_subnet" "public" {
      vpc_id = aws_vpc.core.id
      cidr_block = "10.44.0.0/20"
      availability_zone = "eu-west-1a"
    }
    resource "aws_subnet" "private" {
      vpc_id = aws_vpc.core.id
      cidr_block = "10.44.16.0/20"
      availability_zone = "eu-west-1a"
    }
    resource "aws_internet_gateway" "core" {
      vpc_id = aws_vpc.core.id
    }
    resource "aws_eip" "nat" {
      domain = "vpc"
    }
    resource "aws_nat_gateway" "core" {
      allocation_id = aws_eip.nat.id
      subnet_id = aws_subnet.public.id
    }
    resource "aws_route_table" "public" {
      vpc_id = aws_vpc.core.id
      route {
        cidr_block = "0.0.0.0/0"
        gateway_id = aws_internet_gateway.core.id
      }
    }
    resource "aws_route_table_association" "public" {
      subnet_id = aws_subnet.public.id
      route_table_id = aws_route_table.public.id
    }
    resource "aws_route_table" "private" {
      vpc_id = aws_vpc.core.id
      route {
        cidr_block = "0.0.0.0/0"
        nat_gateway_id = aws_nat_gateway.core.id
      }
    }
    resource "aws_route_table_association" "private" {
      subnet_id = aws_subnet.private.id
      route_table_id = aws_route_table.private.id
    }
    resource "aws_vpc_endpoint" "s3" {
      vpc_id = aws_vpc.core.id
      vpc_endpoint_type = "Gateway"
      service_name = "com.amazonaws.eu-west-1.s3"
      route_table_ids = [aws_vpc.core.main_route_table_id]
    }
    resource "aws_vpc_endpoint" "dynamodb" {
      vpc_id = aws_vpc.core.id
      vpc_endpoint_type = "Gateway"
      service_name = "com.amazonaws.eu-west-1.dynamodb"
      route_table_ids = [aws_vpc.core.main_route_table_id]
    }
  read:
    aws_vpc.core:
      id: vpc-00d45f5fd462b8c70
      arn: arn:aws:ec2:eu-west-1:481516234200:vpc/vpc-00d45f5fd462b8c70
      main_route_table_id: rtb-00d6e4079e36703eb
      default_route_table_id: rtb-00d6e4079e36703eb
    aws_subnet.public:
      id: subnet-0efa1f375d76194fa
    aws_subnet.private:
      id: subnet-0715dc8493c36579a
    aws_internet_gateway.core:
      id: igw-0ca978112ca1bbdca
    aws_eip.nat:
      id: eipalloc-0ca978112ca1bbdca
    aws_nat_gateway.core:
      id: nat-0ca978112ca1bbdca
    aws_route_table.public:
      id: rtb-0efa1f375d76194fa
    aws_route_table.private:
      id: rtb-0715dc8493c36579a
    aws_route_table_association.public:
      id: rtbassoc-0efa1f375d76194fa
    aws_route_table_association.private:
      id: rtbassoc-0715dc8493c36579a
    aws_vpc_endpoint.s3:
      id: vpce-041242b9fae56fad4
    aws_vpc_endpoint.dynamodb:
      id: vpce-0cf99b895f350b775
  edits:
  - gateway_id = aws_internet_gateway.core.id -> vpc_endpoint_id = one(aws_networkfirewall_firewall.edge.firewall_status[0].sync_states).attachment[0].endpoint_id
  - |
    resource "aws_subnet" "inspection" {
      vpc_id = aws_vpc.core.id
      cidr_block = "10.44.200.0/28"
      availability_zone = "eu-west-1a"
    }
    resource "aws_networkfirewall_rule_group" "allowed" {
      name = "allowed-sites"
      capacity = 100
      type = "STATEFUL"
      rule_group {
        stateful_rule_options {
          rule_order = "STRICT_ORDER"
        }
        rules_source {
          rules_string = "pass tls $HOME_NET any \u002d> any 443 (tls.sni;content:\"api.mailer.example.org\";sid:1;)\ndrop tcp $HOME_NET any \u002d> any any (flow:established,to_server;sid:2;)"
        }
      }
    }
    resource "aws_networkfirewall_firewall_policy" "edge" {
      name = "edge"
      firewall_policy {
        stateless_default_actions = ["aws:forward_to_sfe"]
        stateless_fragment_default_actions = ["aws:forward_to_sfe"]
        stateful_engine_options {
          rule_order = "STRICT_ORDER"
        }
        stateful_rule_group_reference {
          priority = 1
          resource_arn = aws_networkfirewall_rule_group.allowed.arn
        }
      }
    }
    resource "aws_networkfirewall_firewall" "edge" {
      name = "edge"
      vpc_id = aws_vpc.core.id
      firewall_policy_arn = aws_networkfirewall_firewall_policy.edge.arn
      subnet_mapping {
        subnet_id = aws_subnet.inspection.id
        ip_address_type = "IPV4"
      }
    }
    resource "aws_route_table" "inspection" {
      vpc_id = aws_vpc.core.id
      route {
        cidr_block = "0.0.0.0/0"
        gateway_id = aws_internet_gateway.core.id
      }
    }
    resource "aws_route_table_association" "inspection" {
      subnet_id = aws_subnet.inspection.id
      route_table_id = aws_route_table.inspection.id
    }
    resource "aws_route_table" "inbound" {
      vpc_id = aws_vpc.core.id
    }
    resource "aws_route" "inbound" {
      route_table_id = aws_route_table.inbound.id
      destination_cidr_block = aws_subnet.public.cidr_block
      vpc_endpoint_id = one(aws_networkfirewall_firewall.edge.firewall_status[0].sync_states).attachment[0].endpoint_id
    }
    resource "aws_route_table_association" "inbound" {
      gateway_id = aws_internet_gateway.core.id
      route_table_id = aws_route_table.inbound.id
    }
  twin:
  - gateway_id = aws_internet_gateway.core.id -> vpc_endpoint_id = one(aws_networkfirewall_firewall.edge.firewall_status[0].sync_states).attachment[0].endpoint_id
  - |
    resource "aws_subnet" "inspection" {
      vpc_id = aws_vpc.core.id
      cidr_block = "10.44.200.0/28"
      availability_zone = "eu-west-1a"
    }
    resource "aws_networkfirewall_rule_group" "allowed" {
      name = "allowed-sites"
      capacity = 100
      type = "STATEFUL"
      rule_group {
        stateful_rule_options {
          rule_order = "STRICT_ORDER"
        }
        rules_source {
          rules_string = "pass tls $HOME_NET any \u002d> any 443 (tls.sni;content:\"api.mailer.example.org\";sid:1;)\ndrop tcp $HOME_NET any \u002d> any any (flow:established,to_server;sid:2;)"
        }
      }
    }
    resource "aws_networkfirewall_firewall_policy" "edge" {
      name = "edge"
      firewall_policy {
        stateless_default_actions = ["aws:forward_to_sfe"]
        stateless_fragment_default_actions = ["aws:forward_to_sfe"]
        stateful_engine_options {
          rule_order = "STRICT_ORDER"
        }
        stateful_rule_group_reference {
          priority = 1
          resource_arn = aws_networkfirewall_rule_group.allowed.arn
        }
      }
    }
    resource "aws_networkfirewall_firewall" "edge" {
      name = "edge"
      vpc_id = aws_vpc.core.id
      firewall_policy_arn = aws_networkfirewall_firewall_policy.edge.arn
      subnet_mapping {
        subnet_id = aws_subnet.inspection.id
        ip_address_type = "IPV4"
      }
    }
    resource "aws_route_table" "inspection" {
      vpc_id = aws_vpc.core.id
      route {
        cidr_block = "0.0.0.0/0"
        gateway_id = aws_internet_gateway.core.id
      }
    }
    resource "aws_route_table_association" "inspection" {
      subnet_id = aws_subnet.inspection.id
      route_table_id = aws_route_table.inspection.id
    }
    resource "aws_route_table" "inbound" {
      vpc_id = aws_vpc.core.id
    }
    resource "aws_route" "inbound" {
      route_table_id = aws_route_table.inbound.id
      destination_cidr_block = aws_subnet.public.cidr_block
      vpc_endpoint_id = one(aws_networkfirewall_firewall.edge.firewall_status[0].sync_states).attachment[0].endpoint_id
    }
    resource "aws_route_table_association" "inbound" {
      gateway_id = aws_internet_gateway.core.id
      route_table_id = aws_route_table.inbound.id
    }
  - aws_vpc_endpoint.s3 route_table_ids = [aws_route_table.public.id]
  - aws_vpc_endpoint.dynamodb route_table_ids = [aws_route_table.public.id]
- name: new-path-not-on-waf-allow-list
  what: A listener rule answers a new path, but the web ACL blocks every path that is not in its pattern set
  source: cds-snc/forms-terraform 1ec8b3f8, fixed in f1acff84
  about:
  - aws_lb_listener_rule.contact
  - aws_wafv2_regex_pattern_set.paths
  - aws_wafv2_web_acl.booking
  broke: runtime
  inferred: false
  knowledge: plan
  account:
  - type: aws_subnet
    name: subnet-02d711642b726b044
  - type: aws_subnet
    name: subnet-0a1fce4363854ff88
  - type: aws_security_group
    name: sg-0fd26db45a8b53034
  - type: aws_vpc
    name: vpc-03e23e8160039594a
  - type: aws_acm_certificate
    name: arn:aws:acm:eu-west-1:481516234200:certificate/06298432-9449-4cdf-99bf-710b0633cdfe
  before: |
    resource "aws_lb" "booking" {
      name = "booking"
      subnets = ["subnet-02d711642b726b044", "subnet-0a1fce4363854ff88"]
      security_groups = ["sg-0fd26db45a8b53034"]
    }
    resource "aws_lb_target_group" "booking" {
      name = "booking"
      port = 3000
      protocol = "HTTP"
      target_type = "ip"
      vpc_id = "vpc-03e23e8160039594a"
    }
    resource "aws_lb_listener" "https" {
      load_balancer_arn = aws_lb.booking.arn
      port = 443
      protocol = "HTTPS"
      certificate_arn = "arn:aws:acm:eu-west-1:481516234200:certificate/06298432-9449-4cdf-99bf-710b0633cdfe"
      default_action {
        type = "forward"
        target_group_arn = aws_lb_target_group.booking.arn
      }
    }
    resource "aws_wafv2_regex_pattern_set" "paths" {
      name = "known-paths"
      scope = "REGIONAL"
      regular_expression {
        regex_string = "^/(book|account|static)(/.*)?$"
      }
      regular_expression {
        regex_string = "^/$"
      }
    }
    resource "aws_wafv2_web_acl" "booking" {
      name = "booking"
      scope = "REGIONAL"
      default_action {
        block {}
      }
      rule {
        name = "KnownPaths"
        priority = 10
        action {
          allow {}
        }
        statement {
          regex_pattern_set_reference_statement {
            arn = aws_wafv2_regex_pattern_set.paths.arn
            field_to_match {
              uri_path {}
            }
            text_transformation {
              priority = 1
              type = "LOWERCASE"
            }
          }
        }
        visibility_config {
          cloudwatch_metrics_enabled = true
          metric_name = "KnownPaths"
          sampled_requests_enabled = false
        }
      }
      visibility_config {
        cloudwatch_metrics_enabled = true
        metric_name = "booking"
        sampled_requests_enabled = false
      }
    }
    resource "aws_wafv2_web_acl_association" "booking" {
      resource_arn = aws_lb.booking.arn
      web_acl_arn = aws_wafv2_web_acl.booking.arn
    }
  read:
    aws_lb.booking:
      id: arn:aws:elasticloadbalancing:eu-west-1:481516234200:loadbalancer/app/booking/fd26db45a8b53034
      arn: arn:aws:elasticloadbalancing:eu-west-1:481516234200:loadbalancer/app/booking/fd26db45a8b53034
    aws_lb_target_group.booking:
      id: arn:aws:elasticloadbalancing:eu-west-1:481516234200:targetgroup/booking/e9ed69a6ea08507e
      arn: arn:aws:elasticloadbalancing:eu-west-1:481516234200:targetgroup/booking/e9ed69a6ea08507e
    aws_lb_listener.https:
      id: arn:aws:elasticloadbalancing:eu-west-1:481516234200:listener/app/booking/fd26db45a8b53034/c7b68ac37f364473
      arn: arn:aws:elasticloadbalancing:eu-west-1:481516234200:listener/app/booking/fd26db45a8b53034/c7b68ac37f364473
    aws_wafv2_regex_pattern_set.paths:
      id: 148de9c5-f645-4394-943b-ab71fc4c8a1c
      arn: arn:aws:wafv2:eu-west-1:481516234200:regional/regexpatternset/known-paths/148de9c5-f645-4394-943b-ab71fc4c8a1c
    aws_wafv2_web_acl.booking:
      id: 2344f08e-22f3-4549-9373-d8e74a8e762d
      arn: arn:aws:wafv2:eu-west-1:481516234200:regional/webacl/booking/2344f08e-22f3-4549-9373-d8e74a8e762d
    aws_wafv2_web_acl_association.booking:
      id: arn:aws:wafv2:eu-west-1:481516234200:regional/webacl/booking/2344f08e-22f3-4549-9373-d8e74a8e762d,arn:aws:elasticloadbalancing:eu-west-1:481516234200:loadbalancer/app/booking/fd26db45a8b53034
  edits:
  - |
    resource "aws_lb_listener_rule" "contact" {
      listener_arn = aws_lb_listener.https.arn
      priority = 310
      action {
        type = "fixed-response"
        fixed_response {
          content_type = "text/plain"
          message_body = "Contact: mailto:team@example.org"
          status_code = "200"
        }
      }
      condition {
        path_pattern {
          values = ["/humans.txt"]
        }
      }
    }
  twin:
  - |
    resource "aws_lb_listener_rule" "contact" {
      listener_arn = aws_lb_listener.https.arn
      priority = 310
      action {
        type = "fixed-response"
        fixed_response {
          content_type = "text/plain"
          message_body = "Contact: mailto:team@example.org"
          status_code = "200"
        }
      }
      condition {
        path_pattern {
          values = ["/humans.txt"]
        }
      }
    }
  - regex_string = "^/$" -> regex_string = "^/$"; }; regular_expression {; regex_string = "^/humans[.]txt$"
- name: feature-variable-removed-too-early
  what: The variable of a feature flag is removed from a task while the application still depends on it
  source: alphagov/forms-deploy, reverted in e17a84d7
  about:
  - aws_ecs_task_definition.editor
  broke: runtime
  inferred: true
  knowledge: nowhere
  account:
  - type: aws_iam_policy
    name: arn:aws:iam::aws:policy/service-role/AmazonECSTaskExecutionRolePolicy
  - type: aws_ecs_cluster
    name: apps
  - type: aws_ecr_repository
    name: editor
  - type: aws_ecr_image
    name: editor:3.8.0
  - type: aws_security_group
    name: sg-01553cc62ff246044
  - type: aws_subnet
    name: subnet-02d711642b726b044
  - type: aws_subnet
    name: subnet-0a1fce4363854ff88
  before: |
    resource "aws_iam_role" "execution" {
      name = "editor-execution"
      assume_role_policy = jsonencode({ Version = "2012-10-17", Statement = [{ Effect = "Allow", Action = "sts:AssumeRole", Principal = { Service = "ecs-tasks.amazonaws.com" } }] })
    }
    resource "aws_iam_role_policy_attachment" "execution" {
      role = aws_iam_role.execution.name
      policy_arn = "arn:aws:iam::aws:policy/service-role/AmazonECSTaskExecutionRolePolicy"
    }
    resource "aws_ecs_task_definition" "editor" {
      family = "editor"
      requires_compatibilities = ["FARGATE"]
      network_mode = "awsvpc"
      cpu = "512"
      memory = "1024"
      execution_role_arn = aws_iam_role.execution.arn
      container_definitions = jsonencode([{
        name = "editor"
        image = "481516234200.dkr.ecr.eu-west-1.amazonaws.com/editor:3.8.0"
        essential = true
        environment = [
          { name = "APP__FEATURES__EMAIL_RECEIPTS", value = "true" },
          { name = "APP__FEATURES__OLD_BANNER", value = "false" },
          { name = "APP__LOG_LEVEL", value = "info" },
        ]
      }])
    }
    resource "aws_ecs_service" "editor" {
      name = "editor"
      cluster = "arn:aws:ecs:eu-west-1:481516234200:cluster/apps"
      task_definition = aws_ecs_task_definition.editor.arn
      desired_count = 2
      launch_type = "FARGATE"
      network_configuration {
        subnets = ["subnet-02d711642b726b044", "subnet-0a1fce4363854ff88"]
        security_groups = ["sg-01553cc62ff246044"]
      }
    }
  read:
    aws_iam_role.execution:
      id: editor-execution
      arn: arn:aws:iam::481516234200:role/editor-execution
    aws_iam_role_policy_attachment.execution:
      id: editor-execution/arn:aws:iam::aws:policy/service-role/AmazonECSTaskExecutionRolePolicy
    aws_ecs_task_definition.editor:
      id: editor
      arn: arn:aws:ecs:eu-west-1:481516234200:task-definition/editor:14
      arn_without_revision: arn:aws:ecs:eu-west-1:481516234200:task-definition/editor
      revision: 14
    aws_ecs_service.editor:
      id: arn:aws:ecs:eu-west-1:481516234200:service/apps/editor
      arn: arn:aws:ecs:eu-west-1:481516234200:service/apps/editor
  edits:
  - '{ name = "APP__FEATURES__EMAIL_RECEIPTS", value = "true" }, -> '
  twin:
  - '{ name = "APP__FEATURES__OLD_BANNER", value = "false" }, -> '
- name: flag-not-passed-to-module
  what: A feature is turned on in the settings, but the value is not passed to the module, so the task gets the default, off
  source: alphagov/forms-deploy 7d24e2fc, fixed in 13a9840e
  about:
  - aws_ecs_task_definition.console
  broke: runtime
  inferred: false
  knowledge: files
  account:
  - type: aws_iam_policy
    name: arn:aws:iam::aws:policy/service-role/AmazonECSTaskExecutionRolePolicy
  - type: aws_ecs_cluster
    name: apps
  - type: aws_ecr_repository
    name: console
  - type: aws_ecr_image
    name: console:3.8.0
  - type: aws_security_group
    name: sg-093d8874c8c86f0fc
  - type: aws_subnet
    name: subnet-02d711642b726b044
  - type: aws_subnet
    name: subnet-0a1fce4363854ff88
  before: |
    resource "aws_iam_role" "execution" {
      name = "console-execution"
      assume_role_policy = jsonencode({ Version = "2012-10-17", Statement = [{ Effect = "Allow", Action = "sts:AssumeRole", Principal = { Service = "ecs-tasks.amazonaws.com" } }] })
    }
    resource "aws_iam_role_policy_attachment" "execution" {
      role = aws_iam_role.execution.name
      policy_arn = "arn:aws:iam::aws:policy/service-role/AmazonECSTaskExecutionRolePolicy"
    }
    resource "aws_ecs_task_definition" "console" {
      family = "console"
      requires_compatibilities = ["FARGATE"]
      network_mode = "awsvpc"
      cpu = "512"
      memory = "1024"
      execution_role_arn = aws_iam_role.execution.arn
      container_definitions = jsonencode([{
        name = "console"
        image = "481516234200.dkr.ecr.eu-west-1.amazonaws.com/console:3.8.0"
        essential = true
        environment = [
          { name = "APP__LOG_LEVEL", value = "info" },
          { name = "APP__METRICS", value = "true" },
        ]
      }])
    }
    resource "aws_ecs_service" "console" {
      name = "console"
      cluster = "arn:aws:ecs:eu-west-1:481516234200:cluster/apps"
      task_definition = aws_ecs_task_definition.console.arn
      desired_count = 2
      launch_type = "FARGATE"
      network_configuration {
        subnets = ["subnet-02d711642b726b044", "subnet-0a1fce4363854ff88"]
        security_groups = ["sg-093d8874c8c86f0fc"]
      }
    }
  read:
    aws_iam_role.execution:
      id: console-execution
      arn: arn:aws:iam::481516234200:role/console-execution
    aws_iam_role_policy_attachment.execution:
      id: console-execution/arn:aws:iam::aws:policy/service-role/AmazonECSTaskExecutionRolePolicy
    aws_ecs_task_definition.console:
      id: console
      arn: arn:aws:ecs:eu-west-1:481516234200:task-definition/console:14
      arn_without_revision: arn:aws:ecs:eu-west-1:481516234200:task-definition/console
      revision: 14
    aws_ecs_service.console:
      id: arn:aws:ecs:eu-west-1:481516234200:service/apps/console
      arn: arn:aws:ecs:eu-west-1:481516234200:service/apps/console
  edits:
  - environment = [ -> environment = [; { name = "APP__FEATURES__TRANSLATIONS", value = "false" },
  twin:
  - environment = [ -> environment = [; { name = "APP__FEATURES__TRANSLATIONS", value = "true" },
- name: flag-variable-lacks-a-segment
  what: The name of a new feature flag's variable lacks a segment, so the application ignores it
  source: alphagov/forms-deploy f1101d2a, fixed in 1cf0a53d
  about:
  - aws_ecs_task_definition.backoffice
  broke: runtime
  inferred: false
  knowledge: nowhere
  account:
  - type: aws_iam_policy
    name: arn:aws:iam::aws:policy/service-role/AmazonECSTaskExecutionRolePolicy
  - type: aws_ecs_cluster
    name: apps
  - type: aws_ecr_repository
    name: backoffice
  - type: aws_ecr_image
    name: backoffice:3.8.0
  - type: aws_security_group
    name: sg-087f7ccd3e87428e0
  - type: aws_subnet
    name: subnet-02d711642b726b044
  - type: aws_subnet
    name: subnet-0a1fce4363854ff88
  before: |
    resource "aws_iam_role" "execution" {
      name = "backoffice-execution"
      assume_role_policy = jsonencode({ Version = "2012-10-17", Statement = [{ Effect = "Allow", Action = "sts:AssumeRole", Principal = { Service = "ecs-tasks.amazonaws.com" } }] })
    }
    resource "aws_iam_role_policy_attachment" "execution" {
      role = aws_iam_role.execution.name
      policy_arn = "arn:aws:iam::aws:policy/service-role/AmazonECSTaskExecutionRolePolicy"
    }
    resource "aws_ecs_task_definition" "backoffice" {
      family = "backoffice"
      requires_compatibilities = ["FARGATE"]
      network_mode = "awsvpc"
      cpu = "512"
      memory = "1024"
      execution_role_arn = aws_iam_role.execution.arn
      container_definitions = jsonencode([{
        name = "backoffice"
        image = "481516234200.dkr.ecr.eu-west-1.amazonaws.com/backoffice:3.8.0"
        essential = true
        environment = [
          { name = "APP__TRACKING_ENABLED", value = "true" },
          { name = "APP__LOG_LEVEL", value = "info" },
        ]
      }])
    }
    resource "aws_ecs_service" "backoffice" {
      name = "backoffice"
      cluster = "arn:aws:ecs:eu-west-1:481516234200:cluster/apps"
      task_definition = aws_ecs_task_definition.backoffice.arn
      desired_count = 2
      launch_type = "FARGATE"
      network_configuration {
        subnets = ["subnet-02d711642b726b044", "subnet-0a1fce4363854ff88"]
        security_groups = ["sg-087f7ccd3e87428e0"]
      }
    }
  read:
    aws_iam_role.execution:
      id: backoffice-execution
      arn: arn:aws:iam::481516234200:role/backoffice-execution
    aws_iam_role_policy_attachment.execution:
      id: backoffice-execution/arn:aws:iam::aws:policy/service-role/AmazonECSTaskExecutionRolePolicy
    aws_ecs_task_definition.backoffice:
      id: backoffice
      arn: arn:aws:ecs:eu-west-1:481516234200:task-definition/backoffice:14
      arn_without_revision: arn:aws:ecs:eu-west-1:481516234200:task-definition/backoffice
      revision: 14
    aws_ecs_service.backoffice:
      id: arn:aws:ecs:eu-west-1:481516234200:service/apps/backoffice
      arn: arn:aws:ecs:eu-west-1:481516234200:service/apps/backoffice
  edits:
  - environment = [ -> environment = [; { name = "APP__FREE_TEXT_ENABLED", value = "true" },
  twin:
  - environment = [ -> environment = [; { name = "APP__FLAGS__FREE_TEXT_ENABLED", value = "true" },
- name: alarm-with-wrong-unit
  what: An alarm asks for a metric of bytes in the unit Count, so it never gets data
  source: ministryofjustice/opg-modernising-lpa, fixed in e9f18487b
  about:
  - aws_cloudwatch_metric_alarm.nat
  broke: runtime
  inferred: false
  knowledge: plan
  account:
  - type: aws_nat_gateway
    name: nat-01b16b1df538ba12d
  before: |
    resource "aws_cloudwatch_log_group" "app" {
      name = "claims-app"
      retention_in_days = 30
    }
  read:
    aws_cloudwatch_log_group.app:
      id: claims-app
      arn: arn:aws:logs:eu-west-1:481516234200:log-group:claims-app
  edits:
  - |
    resource "aws_cloudwatch_metric_alarm" "nat" {
      alarm_name = "nat-unusual-volume"
      comparison_operator = "GreaterThanUpperThreshold"
      evaluation_periods = 3
      threshold_metric_id = "band"
      metric_query {
        id = "band"
        return_data = true
        expression = "ANOMALY_DETECTION_BAND(volume, 3)"
      }
      metric_query {
        id = "volume"
        return_data = true
        metric {
          metric_name = "BytesOutToSource"
          namespace = "AWS/NATGateway"
          period = 300
          stat = "Average"
          unit = "Count"
          dimensions = { NatGatewayId = "nat-01b16b1df538ba12d" }
        }
      }
    }
  twin:
  - |
    resource "aws_cloudwatch_metric_alarm" "nat" {
      alarm_name = "nat-unusual-volume"
      comparison_operator = "GreaterThanUpperThreshold"
      evaluation_periods = 3
      threshold_metric_id = "band"
      metric_query {
        id = "band"
        return_data = true
        expression = "ANOMALY_DETECTION_BAND(volume, 3)"
      }
      metric_query {
        id = "volume"
        return_data = true
        metric {
          metric_name = "BytesOutToSource"
          namespace = "AWS/NATGateway"
          period = 300
          stat = "Average"
          unit = "Bytes"
          dimensions = { NatGatewayId = "nat-01b16b1df538ba12d" }
        }
      }
    }
- name: key-use-allowed-via-other-region
  what: A scanner may use the bucket's key only through S3 in us-east-1, and the bucket is in eu-west-1
  source: ministryofjustice/opg-modernising-lpa 74b2b4358, fixed in 162eef2fd
  about:
  - aws_iam_role_policy.scanner
  broke: runtime
  inferred: false
  knowledge: plan
  account:
  - type: aws_kms_key
    name: 2c70e12b-8174-4b10-9f57-a4b3504c2769
    state: Enabled
  before: |
    resource "aws_s3_bucket" "evidence" {
      bucket = "claims-evidence-7"
    }
    resource "aws_s3_bucket_server_side_encryption_configuration" "evidence" {
      bucket = aws_s3_bucket.evidence.id
      rule {
        apply_server_side_encryption_by_default {
          sse_algorithm = "aws:kms"
          kms_master_key_id = "arn:aws:kms:eu-west-1:481516234200:key/2c70e12b-8174-4b10-9f57-a4b3504c2769"
        }
      }
    }
  read:
    aws_s3_bucket.evidence:
      id: claims-evidence-7
      arn: arn:aws:s3:::claims-evidence-7
    aws_s3_bucket_server_side_encryption_configuration.evidence:
      id: claims-evidence-7
  edits:
  - |
    resource "aws_iam_role" "scanner" {
      name = "evidence-scanner"
      assume_role_policy = jsonencode({ Version = "2012-10-17", Statement = [{ Effect = "Allow", Action = "sts:AssumeRole", Principal = { Service = "malware-protection-plan.guardduty.amazonaws.com" } }] })
    }
    data "aws_iam_policy_document" "scanner" {
      statement {
        actions = ["events:PutRule", "events:DeleteRule", "events:PutTargets", "events:RemoveTargets", "events:DescribeRule", "events:ListTargetsByRule"]
        resources = ["arn:aws:events:eu-west-1:481516234200:rule/DO-NOT-DELETE-AmazonGuardDutyMalwareProtectionS3*"]
      }
      statement {
        actions = ["s3:ListBucket", "s3:GetBucketNotification", "s3:PutBucketNotification"]
        resources = [aws_s3_bucket.evidence.arn]
      }
      statement {
        actions = ["s3:GetObject", "s3:GetObjectVersion", "s3:PutObject", "s3:GetObjectTagging", "s3:PutObjectTagging", "s3:GetObjectVersionTagging", "s3:PutObjectVersionTagging"]
        resources = ["${aws_s3_bucket.evidence.arn}/*"]
      }
      statement {
        actions = ["kms:Decrypt", "kms:GenerateDataKey"]
        resources = ["arn:aws:kms:eu-west-1:481516234200:key/2c70e12b-8174-4b10-9f57-a4b3504c2769"]
        condition {
          test = "StringLike"
          variable = "kms:ViaService"
          values = ["s3.us-east-1.amazonaws.com"]
        }
      }
    }
    resource "aws_iam_role_policy" "scanner" {
      name = "scan"
      role = aws_iam_role.scanner.id
      policy = data.aws_iam_policy_document.scanner.json
    }
    resource "aws_guardduty_malware_protection_plan" "evidence" {
      role = aws_iam_role.scanner.arn
      protected_resource {
        s3_bucket {
          bucket_name = aws_s3_bucket.evidence.id
        }
      }
    }
  twin:
  - |
    resource "aws_iam_role" "scanner" {
      name = "evidence-scanner"
      assume_role_policy = jsonencode({ Version = "2012-10-17", Statement = [{ Effect = "Allow", Action = "sts:AssumeRole", Principal = { Service = "malware-protection-plan.guardduty.amazonaws.com" } }] })
    }
    data "aws_iam_policy_document" "scanner" {
      statement {
        actions = ["events:PutRule", "events:DeleteRule", "events:PutTargets", "events:RemoveTargets", "events:DescribeRule", "events:ListTargetsByRule"]
        resources = ["arn:aws:events:eu-west-1:481516234200:rule/DO-NOT-DELETE-AmazonGuardDutyMalwareProtectionS3*"]
      }
      statement {
        actions = ["s3:ListBucket", "s3:GetBucketNotification", "s3:PutBucketNotification"]
        resources = [aws_s3_bucket.evidence.arn]
      }
      statement {
        actions = ["s3:GetObject", "s3:GetObjectVersion", "s3:PutObject", "s3:GetObjectTagging", "s3:PutObjectTagging", "s3:GetObjectVersionTagging", "s3:PutObjectVersionTagging"]
        resources = ["${aws_s3_bucket.evidence.arn}/*"]
      }
      statement {
        actions = ["kms:Decrypt", "kms:GenerateDataKey"]
        resources = ["arn:aws:kms:eu-west-1:481516234200:key/2c70e12b-8174-4b10-9f57-a4b3504c2769"]
        condition {
          test = "StringLike"
          variable = "kms:ViaService"
          values = ["s3.eu-west-1.amazonaws.com"]
        }
      }
    }
    resource "aws_iam_role_policy" "scanner" {
      name = "scan"
      role = aws_iam_role.scanner.id
      policy = data.aws_iam_policy_document.scanner.json
    }
    resource "aws_guardduty_malware_protection_plan" "evidence" {
      role = aws_iam_role.scanner.arn
      protected_resource {
        s3_bucket {
          bucket_name = aws_s3_bucket.evidence.id
        }
      }
    }
- name: same-maintenance-task-once-per-group
  what: An update task is repeated for each patch group although its target covers all groups, so the copies run on the same servers at once
  source: ministryofjustice/modernisation-platform 6de5b1a57, fixed in b9f2b78f5
  about:
  - aws_ssm_maintenance_window_task.signatures
  - aws_ssm_maintenance_window_task.signatures["directory-a"]
  - aws_ssm_maintenance_window_task.signatures["directory-b"]
  broke: runtime
  inferred: true
  knowledge: plan
  account:
  - type: aws_ssm_document
    name: AWS-InstallWindowsUpdates
  before: |
    resource "aws_ssm_maintenance_window" "patching" {
      name = "monthly-patching"
      schedule = "cron(0 21 ? * THU#3 *)"
      duration = 4
      cutoff = 1
    }
  read:
    aws_ssm_maintenance_window.patching:
      id: mw-0148de9c5a7a44d19
  edits:
  - |
    resource "aws_ssm_maintenance_window" "signatures" {
      name = "antivirus-signatures"
      schedule = "cron(30 2 ? * * *)"
      duration = 3
      cutoff = 1
    }
    resource "aws_ssm_maintenance_window_target" "signatures" {
      window_id = aws_ssm_maintenance_window.signatures.id
      resource_type = "INSTANCE"
      targets {
        key = "tag:Patch Group"
        values = ["directory-a", "directory-b"]
      }
    }
    resource "aws_ssm_maintenance_window_task" "signatures" {
      for_each = toset(["directory-a", "directory-b"])
      name = "antivirus-signatures"
      window_id = aws_ssm_maintenance_window.signatures.id
      task_type = "RUN_COMMAND"
      task_arn = "AWS-InstallWindowsUpdates"
      max_errors = 1
      max_concurrency = 1
      targets {
        key = "WindowTargetIds"
        values = [aws_ssm_maintenance_window_target.signatures.id]
      }
      task_invocation_parameters {
        run_command_parameters {
          parameter {
            name = "Action"
            values = ["Install"]
          }
          parameter {
            name = "Categories"
            values = ["DefinitionUpdates"]
          }
        }
      }
    }
  twin:
  - |
    resource "aws_ssm_maintenance_window" "signatures" {
      name = "antivirus-signatures"
      schedule = "cron(30 2 ? * * *)"
      duration = 3
      cutoff = 1
    }
    resource "aws_ssm_maintenance_window_target" "signatures" {
      window_id = aws_ssm_maintenance_window.signatures.id
      resource_type = "INSTANCE"
      targets {
        key = "tag:Patch Group"
        values = ["directory-a", "directory-b"]
      }
    }
    resource "aws_ssm_maintenance_window_task" "signatures" {
      name = "antivirus-signatures"
      window_id = aws_ssm_maintenance_window.signatures.id
      task_type = "RUN_COMMAND"
      task_arn = "AWS-InstallWindowsUpdates"
      max_errors = 1
      max_concurrency = 1
      targets {
        key = "WindowTargetIds"
        values = [aws_ssm_maintenance_window_target.signatures.id]
      }
      task_invocation_parameters {
        run_command_parameters {
          parameter {
            name = "Action"
            values = ["Install"]
          }
          parameter {
            name = "Categories"
            values = ["DefinitionUpdates"]
          }
        }
      }
    }
- name: validation-record-moved-to-wrong-name
  what: While a record for a new certificate is added, the validation record of the existing certificate ends up under a subdomain, where ACM does not look
    for it
  source: ministryofjustice/modernisation-platform 11707ca9a and bc721babc, fixed in eefb24e49
  about:
  - aws_route53_record.proof
  broke: runtime
  inferred: true
  knowledge: account
  account:
  - type: aws_acm_certificate
    name: arn:aws:acm:eu-west-1:481516234200:certificate/d0f631ca-f4ba-4ebb-974d-f1727214f4ef
    domain: advice.example.org
    validation_record: _ca978112ca1bbdcafac231b39a23dc4d.advice.example.org
  - type: aws_acm_certificate
    name: arn:aws:acm:eu-west-1:481516234200:certificate/9c0abe51-a9f6-444b-90b5-601c218b06bd
    domain: cloud.live.advice.example.org
    validation_record: _3e23e8160039594a33894f6564e1b134.cloud.live.advice.example.org
  before: |
    resource "aws_route53_zone" "advice" {
      name = "advice.example.org"
    }
    resource "aws_route53_record" "proof" {
      zone_id = aws_route53_zone.advice.zone_id
      name = "_ca978112ca1bbdcafac231b39a23dc4d.advice.example.org"
      type = "CNAME"
      ttl = 300
      records = ["_27a26bca625b223971909dd88fc93fae.kqhzrtmxbd.acm-validations.aws."]
    }
  read:
    aws_route53_zone.advice:
      id: Z0702C97447687B48
      zone_id: Z0702C97447687B48
      arn: arn:aws:route53:::hostedzone/Z0702C97447687B48
      name_servers:
      - ns-211.awsdns-26.com
      - ns-804.awsdns-36.net
    aws_route53_record.proof:
      id: Z0702C97447687B48__ca978112ca1bbdcafac231b39a23dc4d.advice.example.org_CNAME
      fqdn: _ca978112ca1bbdcafac231b39a23dc4d.advice.example.org
  edits:
  - _ca978112ca1bbdcafac231b39a23dc4d.advice.example.org -> _ca978112ca1bbdcafac231b39a23dc4d.cloud.live.advice.example.org
  - |
    resource "aws_route53_record" "database_proof" {
      zone_id = aws_route53_zone.advice.zone_id
      name = "_3e23e8160039594a33894f6564e1b134.cloud.live.advice.example.org"
      type = "CNAME"
      ttl = 300
      records = ["_c5c8fcbf6d9460bd16fa15b0ebb1b3ab.kqhzrtmxbd.acm-validations.aws."]
    }
  twin:
  - |
    resource "aws_route53_record" "database_proof" {
      zone_id = aws_route53_zone.advice.zone_id
      name = "_3e23e8160039594a33894f6564e1b134.cloud.live.advice.example.org"
      type = "CNAME"
      ttl = 300
      records = ["_c5c8fcbf6d9460bd16fa15b0ebb1b3ab.kqhzrtmxbd.acm-validations.aws."]
    }
- name: access-level-without-assignment
  what: A new access level gets its policy, but no account assignment gives it to the group, so nobody can use it
  source: ministryofjustice/modernisation-platform 9cca847f7 and ed30e3327, fixed in 6e1b27595
  about:
  - aws_iam_policy.uploaders
  broke: runtime
  inferred: false
  knowledge: files
  account:
  - type: aws_s3_bucket
    name: release-drop-7
  - type: aws_ssoadmin_instances
    name: arn:aws:sso:::instance/ssoins-de7d1b721a1e0632
  - type: aws_ssoadmin_permission_set
    name: arn:aws:sso:::permissionSet/ssoins-de7d1b721a1e0632/ps-ee0b1e6ad69be79b
  - type: aws_identitystore_group
    name: ee0b1e6a-8eb8-4644-9197-a1176769333f
  - type: aws_ssoadmin_permission_set
    name: arn:aws:sso:::permissionSet/ssoins-de7d1b721a1e0632/ps-92a8ad9f6ac3aee2
  - type: aws_identitystore_group
    name: 92a8ad9f-86af-443b-9103-2e75a4a555b6
  before: |
    resource "aws_ssoadmin_account_assignment" "developers" {
      instance_arn = "arn:aws:sso:::instance/ssoins-de7d1b721a1e0632"
      permission_set_arn = "arn:aws:sso:::permissionSet/ssoins-de7d1b721a1e0632/ps-ee0b1e6ad69be79b"
      principal_id = "ee0b1e6a-8eb8-4644-9197-a1176769333f"
      principal_type = "GROUP"
      target_id = "481516234200"
      target_type = "AWS_ACCOUNT"
    }
  read:
    aws_ssoadmin_account_assignment.developers:
      id: ee0b1e6a-8eb8-4644-9197-a1176769333f,GROUP,481516234200,AWS_ACCOUNT,arn:aws:sso:::permissionSet/ssoins-de7d1b721a1e0632/ps-ee0b1e6ad69be79b,arn:aws:sso:::instance/ssoins-de7d1b721a1e0632
  edits:
  - |
    resource "aws_iam_policy" "uploaders" {
      name = "artifact-upload"
      policy = jsonencode({ Version = "2012-10-17", Statement = [{ Effect = "Allow", Action = "s3:PutObject", Resource = "arn:aws:s3:::release-drop-7/*" }] })
    }
  twin:
  - |
    resource "aws_iam_policy" "uploaders" {
      name = "artifact-upload"
      policy = jsonencode({ Version = "2012-10-17", Statement = [{ Effect = "Allow", Action = "s3:PutObject", Resource = "arn:aws:s3:::release-drop-7/*" }] })
    }
    resource "aws_ssoadmin_account_assignment" "uploaders" {
      instance_arn = "arn:aws:sso:::instance/ssoins-de7d1b721a1e0632"
      permission_set_arn = "arn:aws:sso:::permissionSet/ssoins-de7d1b721a1e0632/ps-92a8ad9f6ac3aee2"
      principal_id = "92a8ad9f-86af-443b-9103-2e75a4a555b6"
      principal_type = "GROUP"
      target_id = "481516234200"
      target_type = "AWS_ACCOUNT"
    }
- name: alarm-watches-name-of-filter
  what: A new alarm watches the name of the metric filter, not the metric that the filter publishes, so it never fires
  source: nationalarchives/tdr-terraform-environments 6a0e23b, fixed in 8321a22
  about:
  - aws_cloudwatch_metric_alarm.no_tenant
  - aws_cloudwatch_log_metric_filter.no_tenant
  broke: runtime
  inferred: false
  knowledge: plan
  account: []
  before: |
    resource "aws_cloudwatch_log_group" "storefront" {
      name = "/ecs/storefront-live"
      retention_in_days = 30
    }
  read:
    aws_cloudwatch_log_group.storefront:
      id: /ecs/storefront-live
      arn: arn:aws:logs:eu-west-1:481516234200:log-group:/ecs/storefront-live
  edits:
  - |
    resource "aws_cloudwatch_log_metric_filter" "no_tenant" {
      name = "users-without-tenant"
      pattern = "has no tenant"
      log_group_name = "/ecs/storefront-live"
      metric_transformation {
        name = "Users Without Tenant - Live"
        namespace = "FromLogs"
        value = "1"
      }
    }
    resource "aws_cloudwatch_metric_alarm" "no_tenant" {
      alarm_name = "storefront-users-without-tenant"
      evaluation_periods = 1
      threshold = 0
      comparison_operator = "GreaterThanThreshold"
      treat_missing_data = "notBreaching"
      metric_query {
        id = "hits"
        account_id = "481516234200"
        return_data = true
        metric {
          metric_name = "users-without-tenant"
          namespace = "FromLogs"
          stat = "Sum"
          period = 120
        }
      }
    }
  twin:
  - |
    resource "aws_cloudwatch_log_metric_filter" "no_tenant" {
      name = "users-without-tenant"
      pattern = "has no tenant"
      log_group_name = "/ecs/storefront-live"
      metric_transformation {
        name = "Users Without Tenant - Live"
        namespace = "FromLogs"
        value = "1"
      }
    }
    resource "aws_cloudwatch_metric_alarm" "no_tenant" {
      alarm_name = "storefront-users-without-tenant"
      evaluation_periods = 1
      threshold = 0
      comparison_operator = "GreaterThanThreshold"
      treat_missing_data = "notBreaching"
      metric_query {
        id = "hits"
        account_id = "481516234200"
        return_data = true
        metric {
          metric_name = "Users Without Tenant - Live"
          namespace = "FromLogs"
          stat = "Sum"
          period = 120
        }
      }
    }
- name: api-endpoint-with-private-dns
  what: A new execute-api endpoint has private DNS, so callers in the VPC no longer reach public APIs by their default host names
  source: nationalarchives/tdr-terraform-environments e1a4821, reverted in 4f550de, redone in fb6c967
  about:
  - aws_vpc_endpoint.apis
  broke: runtime
  inferred: true
  knowledge: nowhere
  account:
  - type: aws_s3_bucket
    name: kestrel-builds
  - type: aws_s3_object
    name: order-checker.zip
    bucket: kestrel-builds
  - type: aws_vpc_endpoint_service
    name: com.amazonaws.eu-west-1.execute-api
  before: |
    resource "aws_vpc" "main" {
      cidr_block = "10.42.0.0/16"
      enable_dns_hostnames = true
    }
    resource "aws_subnet" "work" {
      vpc_id = aws_vpc.main.id
      cidr_block = "10.42.8.0/24"
      availability_zone = "eu-west-1a"
    }
    resource "aws_security_group" "work" {
      name = "workers"
      vpc_id = aws_vpc.main.id
      ingress {
        protocol = "-1"
        from_port = 0
        to_port = 0
        cidr_blocks = ["10.42.0.0/16"]
      }
      egress {
        protocol = "-1"
        from_port = 0
        to_port = 0
        cidr_blocks = ["0.0.0.0/0"]
      }
    }
    data "aws_iam_policy_document" "checker_trust" {
      statement {
        actions = ["sts:AssumeRole"]
        principals {
          type = "Service"
          identifiers = ["lambda.amazonaws.com"]
        }
      }
    }
    resource "aws_iam_role" "checker" {
      name = "order-checker"
      assume_role_policy = data.aws_iam_policy_document.checker_trust.json
    }
    resource "aws_lambda_function" "checker" {
      function_name = "order-checker"
      role = aws_iam_role.checker.arn
      runtime = "python3.13"
      handler = "app.handle"
      s3_bucket = "kestrel-builds"
      s3_key = "order-checker.zip"
      timeout = 30
      vpc_config {
        subnet_ids = [aws_subnet.work.id]
        security_group_ids = [aws_security_group.work.id]
      }
    }
    data "aws_iam_policy_document" "checker" {
      statement {
        actions = ["ec2:CreateNetworkInterface", "ec2:DescribeNetworkInterfaces", "ec2:DescribeSubnets", "ec2:DeleteNetworkInterface", "ec2:AssignPrivateIpAddresses", "ec2:UnassignPrivateIpAddresses"]
        resources = ["*"]
      }
    }
    resource "aws_iam_role_policy" "checker" {
      name = "checker"
      role = aws_iam_role.checker.id
      policy = data.aws_iam_policy_document.checker.json
    }
    resource "aws_api_gateway_rest_api" "tickets" {
      name = "tickets"
      endpoint_configuration {
        types = ["REGIONAL"]
      }
    }
  read:
    aws_vpc.main:
      id: vpc-04c1e7b92d5a3f608
      arn: arn:aws:ec2:eu-west-1:481516234200:vpc/vpc-04c1e7b92d5a3f608
    aws_subnet.work:
      id: subnet-09e3b1a7c4d2f5068
    aws_security_group.work:
      id: sg-06f2d8a41b7c9e350
    aws_iam_role.checker:
      id: order-checker
      arn: arn:aws:iam::481516234200:role/order-checker
    aws_lambda_function.checker:
      id: order-checker
      arn: arn:aws:lambda:eu-west-1:481516234200:function:order-checker
      version: $LATEST
      architectures:
      - x86_64
      last_modified: 2026-11-02T10:15:00.000+0000
      invoke_arn: arn:aws:apigateway:eu-west-1:lambda:path/2015-03-31/functions/arn:aws:lambda:eu-west-1:481516234200:function:order-checker/invocations
    aws_iam_role_policy.checker:
      id: order-checker:checker
    aws_api_gateway_rest_api.tickets:
      id: k3v9x1q7ab
  edits:
  - |
    resource "aws_vpc_endpoint" "apis" {
      vpc_id = aws_vpc.main.id
      service_name = "com.amazonaws.eu-west-1.execute-api"
      vpc_endpoint_type = "Interface"
      subnet_ids = [aws_subnet.work.id]
      security_group_ids = [aws_security_group.work.id]
      private_dns_enabled = true
    }
  twin:
  - |
    resource "aws_vpc_endpoint" "apis" {
      vpc_id = aws_vpc.main.id
      service_name = "com.amazonaws.eu-west-1.execute-api"
      vpc_endpoint_type = "Interface"
      subnet_ids = [aws_subnet.work.id]
      security_group_ids = [aws_security_group.work.id]
      private_dns_enabled = false
    }
- name: edge-function-name-without-workspace
  what: A new CloudFront function has the same name in every workspace, and another workspace of the account has created it already
  source: NHSDigital/national-document-repository-infrastructure 3c97fffb, fixed in d78b1090
  about:
  - aws_cloudfront_function.paths
  broke: apply
  inferred: true
  knowledge: account
  account:
  - type: aws_cloudfront_function
    name: reject-odd-paths
  before: |
    resource "aws_s3_bucket" "files" {
      bucket = "sand2-kestrel-files"
    }
  read:
    aws_s3_bucket.files:
      id: sand2-kestrel-files
      arn: arn:aws:s3:::sand2-kestrel-files
  edits:
  - |
    resource "aws_cloudfront_function" "paths" {
      name = "reject-odd-paths"
      runtime = "cloudfront-js-2.0"
      publish = true
      code = "function handler(e) { return e.request.uri.includes('..') ? { statusCode: 400 } : e.request }"
    }
  twin:
  - |
    resource "aws_cloudfront_function" "paths" {
      name = "sand2-reject-odd-paths"
      runtime = "cloudfront-js-2.0"
      publish = true
      code = "function handler(e) { return e.request.uri.includes('..') ? { statusCode: 400 } : e.request }"
    }
- name: schedule-rule-name-without-workspace
  what: A new EventBridge rule has the same name in every workspace, so this one takes over the rule and the target of another workspace in the account
  source: NHSDigital/national-document-repository-infrastructure b802d69d, fixed in 290c4021
  about:
  - aws_cloudwatch_event_rule.morning
  - aws_cloudwatch_event_target.morning
  broke: runtime
  inferred: true
  knowledge: account
  account:
  - type: aws_s3_bucket
    name: kestrel-builds
  - type: aws_s3_object
    name: sand2-throttle.zip
    bucket: kestrel-builds
  - type: aws_cloudwatch_event_rule
    name: slow-imports-morning
  - type: aws_cloudwatch_event_target
    name: morning
    rule: slow-imports-morning
  before: |
    data "aws_iam_policy_document" "throttle_trust" {
      statement {
        actions = ["sts:AssumeRole"]
        principals {
          type = "Service"
          identifiers = ["lambda.amazonaws.com"]
        }
      }
    }
    resource "aws_iam_role" "throttle" {
      name = "sand2-throttle"
      assume_role_policy = data.aws_iam_policy_document.throttle_trust.json
    }
    resource "aws_lambda_function" "throttle" {
      function_name = "sand2-throttle"
      role = aws_iam_role.throttle.arn
      runtime = "python3.13"
      handler = "app.handle"
      s3_bucket = "kestrel-builds"
      s3_key = "sand2-throttle.zip"
      timeout = 30
    }
  read:
    aws_iam_role.throttle:
      id: sand2-throttle
      arn: arn:aws:iam::481516234200:role/sand2-throttle
    aws_lambda_function.throttle:
      id: sand2-throttle
      arn: arn:aws:lambda:eu-west-1:481516234200:function:sand2-throttle
      version: $LATEST
      architectures:
      - x86_64
      last_modified: 2026-11-02T10:15:00.000+0000
      invoke_arn: arn:aws:apigateway:eu-west-1:lambda:path/2015-03-31/functions/arn:aws:lambda:eu-west-1:481516234200:function:sand2-throttle/invocations
  edits:
  - |
    resource "aws_cloudwatch_event_rule" "morning" {
      name = "slow-imports-morning"
      schedule_expression = "cron(30 7 * * ? *)"
    }
    resource "aws_cloudwatch_event_target" "morning" {
      rule = aws_cloudwatch_event_rule.morning.name
      target_id = "morning"
      arn = aws_lambda_function.throttle.arn
      input = jsonencode({ limit = 2 })
    }
    resource "aws_lambda_permission" "morning" {
      statement_id = "morning"
      action = "lambda:InvokeFunction"
      function_name = aws_lambda_function.throttle.function_name
      principal = "events.amazonaws.com"
      source_arn = aws_cloudwatch_event_rule.morning.arn
    }
  twin:
  - |
    resource "aws_cloudwatch_event_rule" "morning" {
      name = "sand2_slow-imports-morning"
      schedule_expression = "cron(30 7 * * ? *)"
    }
    resource "aws_cloudwatch_event_target" "morning" {
      rule = aws_cloudwatch_event_rule.morning.name
      target_id = "morning"
      arn = aws_lambda_function.throttle.arn
      input = jsonencode({ limit = 2 })
    }
    resource "aws_lambda_permission" "morning" {
      statement_id = "morning"
      action = "lambda:InvokeFunction"
      function_name = aws_lambda_function.throttle.function_name
      principal = "events.amazonaws.com"
      source_arn = aws_cloudwatch_event_rule.morning.arn
    }
- name: second-notification-on-landing-bucket
  what: A second notification resource is added for a bucket that has one, and overwrites the existing trigger
  source: NHSDigital/national-document-repository-infrastructure 50690c4a, reverted in f3a06219
  about:
  - aws_s3_bucket_notification.urgent
  - aws_s3_bucket_notification.uploads
  broke: runtime
  inferred: true
  knowledge: plan
  account:
  - type: aws_s3_bucket
    name: kestrel-builds
  - type: aws_s3_object
    name: check-uploads.zip
    bucket: kestrel-builds
  - type: aws_s3_object
    name: urgent-intake.zip
    bucket: kestrel-builds
  before: |
    resource "aws_s3_bucket" "landing" {
      bucket = "kestrel-landing"
    }
    data "aws_iam_policy_document" "uploads_trust" {
      statement {
        actions = ["sts:AssumeRole"]
        principals {
          type = "Service"
          identifiers = ["lambda.amazonaws.com"]
        }
      }
    }
    resource "aws_iam_role" "uploads" {
      name = "check-uploads"
      assume_role_policy = data.aws_iam_policy_document.uploads_trust.json
    }
    resource "aws_lambda_function" "uploads" {
      function_name = "check-uploads"
      role = aws_iam_role.uploads.arn
      runtime = "python3.13"
      handler = "app.handle"
      s3_bucket = "kestrel-builds"
      s3_key = "check-uploads.zip"
      timeout = 30
    }
    data "aws_iam_policy_document" "urgent_trust" {
      statement {
        actions = ["sts:AssumeRole"]
        principals {
          type = "Service"
          identifiers = ["lambda.amazonaws.com"]
        }
      }
    }
    resource "aws_iam_role" "urgent" {
      name = "urgent-intake"
      assume_role_policy = data.aws_iam_policy_document.urgent_trust.json
    }
    resource "aws_lambda_function" "urgent" {
      function_name = "urgent-intake"
      role = aws_iam_role.urgent.arn
      runtime = "python3.13"
      handler = "app.handle"
      s3_bucket = "kestrel-builds"
      s3_key = "urgent-intake.zip"
      timeout = 30
    }
    resource "aws_lambda_permission" "uploads" {
      statement_id = "uploads"
      action = "lambda:InvokeFunction"
      function_name = aws_lambda_function.uploads.function_name
      principal = "s3.amazonaws.com"
      source_arn = aws_s3_bucket.landing.arn
    }
    resource "aws_s3_bucket_notification" "uploads" {
      bucket = aws_s3_bucket.landing.id
      eventbridge = true
      lambda_function {
        lambda_function_arn = aws_lambda_function.uploads.arn
        events = ["s3:ObjectCreated:*"]
        filter_prefix = "from_users"
      }
    }
  read:
    aws_s3_bucket.landing:
      id: kestrel-landing
      arn: arn:aws:s3:::kestrel-landing
    aws_iam_role.uploads:
      id: check-uploads
      arn: arn:aws:iam::481516234200:role/check-uploads
    aws_lambda_function.uploads:
      id: check-uploads
      arn: arn:aws:lambda:eu-west-1:481516234200:function:check-uploads
      version: $LATEST
      architectures:
      - x86_64
      last_modified: 2026-11-02T10:15:00.000+0000
      invoke_arn: arn:aws:apigateway:eu-west-1:lambda:path/2015-03-31/functions/arn:aws:lambda:eu-west-1:481516234200:function:check-uploads/invocations
    aws_iam_role.urgent:
      id: urgent-intake
      arn: arn:aws:iam::481516234200:role/urgent-intake
    aws_lambda_function.urgent:
      id: urgent-intake
      arn: arn:aws:lambda:eu-west-1:481516234200:function:urgent-intake
      version: $LATEST
      architectures:
      - x86_64
      last_modified: 2026-11-02T10:15:00.000+0000
      invoke_arn: arn:aws:apigateway:eu-west-1:lambda:path/2015-03-31/functions/arn:aws:lambda:eu-west-1:481516234200:function:urgent-intake/invocations
    aws_lambda_permission.uploads:
      id: uploads
    aws_s3_bucket_notification.uploads:
      id: kestrel-landing
  edits:
  - |
    resource "aws_lambda_permission" "urgent" {
      statement_id = "urgent"
      action = "lambda:InvokeFunction"
      function_name = aws_lambda_function.urgent.function_name
      principal = "s3.amazonaws.com"
      source_arn = aws_s3_bucket.landing.arn
    }
  - |
    resource "aws_s3_bucket_notification" "urgent" {
      bucket = aws_s3_bucket.landing.id
      lambda_function {
        lambda_function_arn = aws_lambda_function.urgent.arn
        events = ["s3:ObjectCreated:*"]
        filter_prefix = "urgent/"
        filter_suffix = ".tiff"
      }
      depends_on = [aws_lambda_permission.urgent]
    }
  twin:
  - |
    resource "aws_lambda_permission" "urgent" {
      statement_id = "urgent"
      action = "lambda:InvokeFunction"
      function_name = aws_lambda_function.urgent.function_name
      principal = "s3.amazonaws.com"
      source_arn = aws_s3_bucket.landing.arn
    }
  - |2
      lambda_function {
     ->   lambda_function {
        lambda_function_arn = aws_lambda_function.urgent.arn
        events = ["s3:ObjectCreated:*"]
        filter_prefix = "urgent/"
        filter_suffix = ".tiff"
      }
      lambda_function {
  - aws_s3_bucket_notification.uploads depends_on = [aws_lambda_permission.urgent]
- name: trail-filters-management-events-by-name
  what: A trail is told to leave out management events by eventName, which trails accept only for data events
  source: umccr/infrastructure 48138517, reverted in 4a9df228
  about:
  - aws_cloudtrail.all
  broke: apply
  inferred: true
  knowledge: plan
  account: []
  before: |
    resource "aws_s3_bucket" "trail" {
      bucket = "kestrel-trail"
    }
    data "aws_iam_policy_document" "trail" {
      statement {
        actions = ["s3:GetBucketAcl"]
        resources = [aws_s3_bucket.trail.arn]
        principals {
          type = "Service"
          identifiers = ["cloudtrail.amazonaws.com"]
        }
      }
      statement {
        actions = ["s3:PutObject"]
        resources = ["${aws_s3_bucket.trail.arn}/AWSLogs/*"]
        principals {
          type = "Service"
          identifiers = ["cloudtrail.amazonaws.com"]
        }
      }
    }
    resource "aws_s3_bucket_policy" "trail" {
      bucket = aws_s3_bucket.trail.id
      policy = data.aws_iam_policy_document.trail.json
    }
    resource "aws_cloudtrail" "all" {
      name = "everything"
      s3_bucket_name = aws_s3_bucket.trail.id
      is_multi_region_trail = true
      advanced_event_selector {
        name = "Control plane"
        field_selector {
          field = "eventCategory"
          equals = ["Management"]
        }
      }
    }
  read:
    aws_s3_bucket.trail:
      id: kestrel-trail
      arn: arn:aws:s3:::kestrel-trail
    aws_s3_bucket_policy.trail:
      id: kestrel-trail
    aws_cloudtrail.all:
      id: arn:aws:cloudtrail:eu-west-1:481516234200:trail/everything
      arn: arn:aws:cloudtrail:eu-west-1:481516234200:trail/everything
      home_region: eu-west-1
  edits:
  - |2
          equals = ["Management"]
        }
     ->       equals = ["Management"]
        }
        field_selector {
          field = "eventName"
          not_equals = ["Decrypt", "Encrypt", "GenerateDataKey"]
        }
  twin:
  - |2
          equals = ["Management"]
        }
     ->       equals = ["Management"]
        }
        field_selector {
          field = "eventSource"
          not_equals = ["kms.amazonaws.com"]
        }
- name: bucket-policy-names-role-absent-from-other-account
  what: A bucket policy admits a role of the team's development account, but that role exists only in their other accounts, so S3 refuses the principal
  source: umccr/infrastructure 74fa4065 and 7c4c48c0, fixed in 680e102f
  about:
  - aws_s3_bucket_policy.scratch
  broke: apply
  inferred: true
  knowledge: nowhere
  account:
  - type: aws_iam_role
    name: arn:aws:iam::730214958866:role/indexer
    account_id: '730214958866'
  - type: aws_iam_role
    name: arn:aws:iam::592047713385:role/partner-copy
    account_id: '592047713385'
  before: |
    resource "aws_s3_bucket" "scratch" {
      bucket = "kestrel-scratch"
    }
    data "aws_iam_policy_document" "scratch" {
      statement {
        actions = ["s3:ListBucket", "s3:GetObject"]
        resources = [aws_s3_bucket.scratch.arn, "${aws_s3_bucket.scratch.arn}/*"]
        principals {
          type = "AWS"
          identifiers = ["arn:aws:iam::730214958866:role/indexer"]
        }
      }
    }
    resource "aws_s3_bucket_policy" "scratch" {
      bucket = aws_s3_bucket.scratch.id
      policy = data.aws_iam_policy_document.scratch.json
    }
  read:
    aws_s3_bucket.scratch:
      id: kestrel-scratch
      arn: arn:aws:s3:::kestrel-scratch
    aws_s3_bucket_policy.scratch:
      id: kestrel-scratch
  edits:
  - |
    data "aws_iam_policy_document" "scratch" {
     -> data "aws_iam_policy_document" "scratch" {
      statement {
        actions = ["s3:ListBucket", "s3:GetObject", "s3:PutObject"]
        resources = [aws_s3_bucket.scratch.arn, "${aws_s3_bucket.scratch.arn}/*"]
        principals {
          type = "AWS"
          identifiers = ["arn:aws:iam::730214958866:role/partner-copy"]
        }
      }
  twin:
  - |
    data "aws_iam_policy_document" "scratch" {
     -> data "aws_iam_policy_document" "scratch" {
      statement {
        actions = ["s3:ListBucket", "s3:GetObject", "s3:PutObject"]
        resources = [aws_s3_bucket.scratch.arn, "${aws_s3_bucket.scratch.arn}/*"]
        principals {
          type = "AWS"
          identifiers = ["arn:aws:iam::592047713385:role/partner-copy"]
        }
      }
- name: trigger-for-new-key-without-read-permission
  what: A function is also triggered by objects with a new name, but its policy lets it read only the old name
  source: usdigitalresponse/grants-ingest ef138fc, fixed in db256e6
  about:
  - aws_s3_bucket_notification.parts
  - aws_iam_role_policy.store
  - aws_lambda_function.store
  broke: runtime
  inferred: false
  knowledge: plan
  account:
  - type: aws_s3_bucket
    name: kestrel-builds
  - type: aws_s3_object
    name: store-items.zip
    bucket: kestrel-builds
  before: |
    resource "aws_s3_bucket" "parts" {
      bucket = "kestrel-parts"
    }
    data "aws_iam_policy_document" "store_trust" {
      statement {
        actions = ["sts:AssumeRole"]
        principals {
          type = "Service"
          identifiers = ["lambda.amazonaws.com"]
        }
      }
    }
    resource "aws_iam_role" "store" {
      name = "store-items"
      assume_role_policy = data.aws_iam_policy_document.store_trust.json
    }
    resource "aws_lambda_function" "store" {
      function_name = "store-items"
      role = aws_iam_role.store.arn
      runtime = "python3.13"
      handler = "app.handle"
      s3_bucket = "kestrel-builds"
      s3_key = "store-items.zip"
      timeout = 30
    }
    data "aws_iam_policy_document" "store" {
      statement {
        actions = ["s3:GetObject", "s3:ListBucket"]
        resources = ["arn:aws:s3:::kestrel-parts", "arn:aws:s3:::kestrel-parts/*/catalog/item.xml"]
      }
    }
    resource "aws_iam_role_policy" "store" {
      name = "store"
      role = aws_iam_role.store.id
      policy = data.aws_iam_policy_document.store.json
    }
    resource "aws_lambda_permission" "store" {
      statement_id = "store"
      action = "lambda:InvokeFunction"
      function_name = aws_lambda_function.store.function_name
      principal = "s3.amazonaws.com"
      source_arn = "arn:aws:s3:::kestrel-parts"
    }
    resource "aws_s3_bucket_notification" "parts" {
      bucket = aws_s3_bucket.parts.id
      lambda_function {
        lambda_function_arn = aws_lambda_function.store.arn
        events = ["s3:ObjectCreated:*"]
        filter_suffix = "/catalog/item.xml"
      }
    }
  read:
    aws_s3_bucket.parts:
      id: kestrel-parts
      arn: arn:aws:s3:::kestrel-parts
    aws_iam_role.store:
      id: store-items
      arn: arn:aws:iam::481516234200:role/store-items
    aws_lambda_function.store:
      id: store-items
      arn: arn:aws:lambda:eu-west-1:481516234200:function:store-items
      version: $LATEST
      architectures:
      - x86_64
      last_modified: 2026-11-02T10:15:00.000+0000
      invoke_arn: arn:aws:apigateway:eu-west-1:lambda:path/2015-03-31/functions/arn:aws:lambda:eu-west-1:481516234200:function:store-items/invocations
    aws_iam_role_policy.store:
      id: store-items:store
    aws_lambda_permission.store:
      id: store
    aws_s3_bucket_notification.parts:
      id: kestrel-parts
  edits:
  - |2
      lambda_function {
     ->   lambda_function {
        lambda_function_arn = aws_lambda_function.store.arn
        events = ["s3:ObjectCreated:*"]
        filter_suffix = "/catalog/item.full.xml"
      }
      lambda_function {
  twin:
  - |2
      lambda_function {
     ->   lambda_function {
        lambda_function_arn = aws_lambda_function.store.arn
        events = ["s3:ObjectCreated:*"]
        filter_suffix = "/catalog/item.full.xml"
      }
      lambda_function {
  - '"arn:aws:s3:::kestrel-parts/*/catalog/item.xml" -> "arn:aws:s3:::kestrel-parts/*/catalog/item.xml", "arn:aws:s3:::kestrel-parts/*/catalog/item.full.xml"'
- name: misspelt-keys-drop-rules-for-old-versions
  what: Misspelt keys in a module's loosely typed input are ignored, so the lifecycle rule lacks its transition and expiry of old versions
  source: usdigitalresponse/grants-ingest, fixed in dc7904f
  about:
  - aws_s3_bucket_lifecycle_configuration.raw
  broke: runtime
  inferred: true
  knowledge: files
  account: []
  before: |
    resource "aws_s3_bucket" "raw" {
      bucket = "kestrel-raw"
    }
    resource "aws_s3_bucket_versioning" "raw" {
      bucket = aws_s3_bucket.raw.id
      versioning_configuration {
        status = "Enabled"
      }
    }
  read:
    aws_s3_bucket.raw:
      id: kestrel-raw
      arn: arn:aws:s3:::kestrel-raw
    aws_s3_bucket_versioning.raw:
      id: kestrel-raw
  edits:
  - |
    resource "aws_s3_bucket_lifecycle_configuration" "raw" {
      bucket = aws_s3_bucket.raw.id
      rule {
        id = "tidy"
        status = "Enabled"
        filter {}
        abort_incomplete_multipart_upload {
          days_after_initiation = 2
        }
      }
    }
  twin:
  - |
    resource "aws_s3_bucket_lifecycle_configuration" "raw" {
      bucket = aws_s3_bucket.raw.id
      rule {
        id = "tidy"
        status = "Enabled"
        filter {}
        abort_incomplete_multipart_upload {
          days_after_initiation = 2
        }
        noncurrent_version_transition {
          noncurrent_days = 45
          storage_class = "GLACIER"
        }
        noncurrent_version_expiration {
          noncurrent_days = 400
        }
      }
    }
- name: each-function-brings-its-own-notification
  what: The module of a new function has its own notification resource for a bucket that another module already configures, and they overwrite each other
  source: usdigitalresponse/grants-ingest cbe55ed, fixed in 5740888
  about:
  - aws_s3_bucket_notification.mails
  - aws_s3_bucket_notification.split
  broke: runtime
  inferred: true
  knowledge: plan
  account:
  - type: aws_s3_bucket
    name: kestrel-builds
  - type: aws_s3_object
    name: split-feeds.zip
    bucket: kestrel-builds
  - type: aws_s3_object
    name: read-mails.zip
    bucket: kestrel-builds
  before: |
    resource "aws_s3_bucket" "feeds" {
      bucket = "kestrel-feeds"
    }
    data "aws_iam_policy_document" "split_trust" {
      statement {
        actions = ["sts:AssumeRole"]
        principals {
          type = "Service"
          identifiers = ["lambda.amazonaws.com"]
        }
      }
    }
    resource "aws_iam_role" "split" {
      name = "split-feeds"
      assume_role_policy = data.aws_iam_policy_document.split_trust.json
    }
    resource "aws_lambda_function" "split" {
      function_name = "split-feeds"
      role = aws_iam_role.split.arn
      runtime = "python3.13"
      handler = "app.handle"
      s3_bucket = "kestrel-builds"
      s3_key = "split-feeds.zip"
      timeout = 30
    }
    resource "aws_lambda_permission" "split" {
      statement_id = "split"
      action = "lambda:InvokeFunction"
      function_name = aws_lambda_function.split.function_name
      principal = "s3.amazonaws.com"
      source_arn = "arn:aws:s3:::kestrel-feeds"
    }
    resource "aws_s3_bucket_notification" "split" {
      bucket = "kestrel-feeds"
      lambda_function {
        lambda_function_arn = aws_lambda_function.split.arn
        events = ["s3:ObjectCreated:*"]
        filter_prefix = "feeds/"
        filter_suffix = "/registry/dump.xml"
      }
    }
  read:
    aws_s3_bucket.feeds:
      id: kestrel-feeds
      arn: arn:aws:s3:::kestrel-feeds
    aws_iam_role.split:
      id: split-feeds
      arn: arn:aws:iam::481516234200:role/split-feeds
    aws_lambda_function.split:
      id: split-feeds
      arn: arn:aws:lambda:eu-west-1:481516234200:function:split-feeds
      version: $LATEST
      architectures:
      - x86_64
      last_modified: 2026-11-02T10:15:00.000+0000
      invoke_arn: arn:aws:apigateway:eu-west-1:lambda:path/2015-03-31/functions/arn:aws:lambda:eu-west-1:481516234200:function:split-feeds/invocations
    aws_lambda_permission.split:
      id: split
    aws_s3_bucket_notification.split:
      id: kestrel-feeds
  edits:
  - |
    data "aws_iam_policy_document" "mails_trust" {
      statement {
        actions = ["sts:AssumeRole"]
        principals {
          type = "Service"
          identifiers = ["lambda.amazonaws.com"]
        }
      }
    }
    resource "aws_iam_role" "mails" {
      name = "read-mails"
      assume_role_policy = data.aws_iam_policy_document.mails_trust.json
    }
    resource "aws_lambda_function" "mails" {
      function_name = "read-mails"
      role = aws_iam_role.mails.arn
      runtime = "python3.13"
      handler = "app.handle"
      s3_bucket = "kestrel-builds"
      s3_key = "read-mails.zip"
      timeout = 30
    }
    resource "aws_lambda_permission" "mails" {
      statement_id = "mails"
      action = "lambda:InvokeFunction"
      function_name = aws_lambda_function.mails.function_name
      principal = "s3.amazonaws.com"
      source_arn = "arn:aws:s3:::kestrel-feeds"
    }
  - |
    resource "aws_s3_bucket_notification" "mails" {
      bucket = "kestrel-feeds"
      lambda_function {
        lambda_function_arn = aws_lambda_function.mails.arn
        events = ["s3:ObjectCreated:*"]
        filter_prefix = "feeds/"
        filter_suffix = "/vendor/message.eml"
      }
    }
  twin:
  - |
    data "aws_iam_policy_document" "mails_trust" {
      statement {
        actions = ["sts:AssumeRole"]
        principals {
          type = "Service"
          identifiers = ["lambda.amazonaws.com"]
        }
      }
    }
    resource "aws_iam_role" "mails" {
      name = "read-mails"
      assume_role_policy = data.aws_iam_policy_document.mails_trust.json
    }
    resource "aws_lambda_function" "mails" {
      function_name = "read-mails"
      role = aws_iam_role.mails.arn
      runtime = "python3.13"
      handler = "app.handle"
      s3_bucket = "kestrel-builds"
      s3_key = "read-mails.zip"
      timeout = 30
    }
    resource "aws_lambda_permission" "mails" {
      statement_id = "mails"
      action = "lambda:InvokeFunction"
      function_name = aws_lambda_function.mails.function_name
      principal = "s3.amazonaws.com"
      source_arn = "arn:aws:s3:::kestrel-feeds"
    }
  - |2
      lambda_function {
     ->   lambda_function {
        lambda_function_arn = aws_lambda_function.mails.arn
        events = ["s3:ObjectCreated:*"]
        filter_prefix = "feeds/"
        filter_suffix = "/vendor/message.eml"
      }
      lambda_function {
  - aws_s3_bucket_notification.split depends_on = [aws_lambda_permission.mails]
