# Model-labelled changes that public teams reverted or had to fix, written anew. record.py explains the fields.
cases:
- name: policy-names-queue-without-arn
  what: A policy is narrowed from all resources to the bare name of a queue, which IAM refuses because it is not an ARN
  source: cds-snc/notification-terraform c852b74b, fixed in 10f26605
  about:
  - aws_iam_policy.relay
  before: |
    data "aws_iam_policy_document" "relay_trust" {
      statement {
        actions = ["sts:AssumeRole"]
        principals {
          type        = "Service"
          identifiers = ["lambda.amazonaws.com"]
        }
      }
    }
    resource "aws_iam_role" "relay" {
      name               = "bounce-relay"
      assume_role_policy = data.aws_iam_policy_document.relay_trust.json
    }
    data "aws_iam_policy_document" "relay" {
      statement {
        actions   = ["sqs:GetQueueUrl", "sqs:GetQueueAttributes", "sqs:SendMessage"]
        resources = ["*"]
      }
    }
    resource "aws_iam_policy" "relay" {
      name   = "bounce-relay-send"
      policy = data.aws_iam_policy_document.relay.json
    }
    resource "aws_iam_role_policy_attachment" "relay" {
      role       = aws_iam_role.relay.name
      policy_arn = aws_iam_policy.relay.arn
    }
    resource "aws_lambda_function" "relay" {
      function_name = "bounce-relay"
      role          = aws_iam_role.relay.arn
      package_type  = "Image"
      image_uri     = "481516234200.dkr.ecr.eu-west-1.amazonaws.com/relay:2.4.1"
      timeout       = 60
      memory_size   = 1024
    }
  read:
    aws_iam_role.relay:
      id: bounce-relay
      arn: arn:aws:iam::481516234200:role/bounce-relay
    aws_iam_policy.relay:
      id: arn:aws:iam::481516234200:policy/bounce-relay-send
      arn: arn:aws:iam::481516234200:policy/bounce-relay-send
    aws_iam_role_policy_attachment.relay:
      id: bounce-relay/arn:aws:iam::481516234200:policy/bounce-relay-send
    aws_lambda_function.relay:
      id: bounce-relay
      arn: arn:aws:lambda:eu-west-1:481516234200:function:bounce-relay
      version: $LATEST
      architectures:
      - x86_64
      last_modified: 2026-11-02T10:15:00.000+0000
  edits:
  - '["*"] -> ["mail-outcomes"]'
  twin:
  - '["*"] -> ["arn:aws:sqs:eu-west-1:481516234200:mail-outcomes"]'
- name: apostrophe-in-group-description
  what: The description of a new security group has an apostrophe, which EC2 does not accept
  source: cds-snc/notification-terraform c8cfb7a1, fixed in 355b470b
  about:
  - aws_security_group.reports_db
  before: |
    resource "aws_security_group" "reports" {
      name        = "reports-task"
      description = "Tasks of the reporting tool"
      vpc_id      = "vpc-0b7d41c9e2a6f3085"
    }
    resource "aws_security_group_rule" "reports_out" {
      type              = "egress"
      security_group_id = aws_security_group.reports.id
      protocol          = "tcp"
      from_port         = 443
      to_port           = 443
      cidr_blocks       = ["0.0.0.0/0"]
    }
  read:
    aws_security_group.reports:
      id: sg-0440ff6dbc3c58f47
      arn: arn:aws:ec2:eu-west-1:481516234200:security-group/sg-0440ff6dbc3c58f47
    aws_security_group_rule.reports_out:
      id: sgrule-219721854
  edits:
  - |
    resource "aws_security_group" "reports_db" {
      name        = "reports-db"
      description = "Guards the reporting tool's own database"
      vpc_id      = "vpc-0b7d41c9e2a6f3085"
    }
    resource "aws_security_group_rule" "reports_db" {
      type                     = "ingress"
      security_group_id        = aws_security_group.reports_db.id
      protocol                 = "tcp"
      from_port                = 5432
      to_port                  = 5432
      source_security_group_id = aws_security_group.reports.id
    }
  twin:
  - |
    resource "aws_security_group" "reports_db" {
      name        = "reports-db"
      description = "Guards the database of the reporting tool"
      vpc_id      = "vpc-0b7d41c9e2a6f3085"
    }
    resource "aws_security_group_rule" "reports_db" {
      type                     = "ingress"
      security_group_id        = aws_security_group.reports_db.id
      protocol                 = "tcp"
      from_port                = 5432
      to_port                  = 5432
      source_security_group_id = aws_security_group.reports.id
    }
- name: function-environment-too-large
  what: A function receives all the settings of the cluster's pods, and its environment exceeds Lambda's limit of 4 KB
  source: cds-snc/notification-terraform 4e3efe02, fixed in f14ac083
  about:
  - aws_lambda_function.portal
  before: |
    data "aws_iam_policy_document" "portal_trust" {
      statement {
        actions = ["sts:AssumeRole"]
        principals {
          type        = "Service"
          identifiers = ["lambda.amazonaws.com"]
        }
      }
    }
    resource "aws_iam_role" "portal" {
      name               = "portal-api"
      assume_role_policy = data.aws_iam_policy_document.portal_trust.json
    }
    resource "aws_iam_role_policy_attachment" "portal" {
      role       = aws_iam_role.portal.name
      policy_arn = "arn:aws:iam::aws:policy/service-role/AWSLambdaBasicExecutionRole"
    }
    resource "aws_lambda_function" "portal" {
      function_name = "portal-api"
      role          = aws_iam_role.portal.arn
      package_type  = "Image"
      image_uri     = "481516234200.dkr.ecr.eu-west-1.amazonaws.com/portal:2.4.1"
      timeout       = 60
      memory_size   = 1024
      environment {
        variables = {
          STAGE = "live"
        }
      }
    }
  read:
    aws_iam_role.portal:
      id: portal-api
      arn: arn:aws:iam::481516234200:role/portal-api
    aws_iam_role_policy_attachment.portal:
      id: portal-api/arn:aws:iam::aws:policy/service-role/AWSLambdaBasicExecutionRole
    aws_lambda_function.portal:
      id: portal-api
      arn: arn:aws:lambda:eu-west-1:481516234200:function:portal-api
      version: $LATEST
      architectures:
      - x86_64
      last_modified: 2026-11-02T10:15:00.000+0000
  edits:
  - |
    STAGE = "live" -> STAGE = "live"
          BILLING_SERVICE_URL = "https://billing.services.live.internal.parcels.example/api/v2"
          BILLING_QUEUE_URL = "https://sqs.eu-west-1.amazonaws.com/481516234200/parcels-live-billing-tasks"
          BILLING_TEMPLATE_ID = "0c95c7ec-e1ce-4a97-9027-5ef1c6d7ad6b"
          CATALOG_SERVICE_URL = "https://catalog.services.live.internal.parcels.example/api/v2"
          CATALOG_QUEUE_URL = "https://sqs.eu-west-1.amazonaws.com/481516234200/parcels-live-catalog-tasks"
          CATALOG_TEMPLATE_ID = "652f5501-6243-4f1b-9f1b-bea46d5749ef"
          SEARCH_SERVICE_URL = "https://search.services.live.internal.parcels.example/api/v2"
          SEARCH_QUEUE_URL = "https://sqs.eu-west-1.amazonaws.com/481516234200/parcels-live-search-tasks"
          SEARCH_TEMPLATE_ID = "24193290-6782-4cab-9b4e-5ac5dd18a6ab"
          LEDGER_SERVICE_URL = "https://ledger.services.live.internal.parcels.example/api/v2"
          LEDGER_QUEUE_URL = "https://sqs.eu-west-1.amazonaws.com/481516234200/parcels-live-ledger-tasks"
          LEDGER_TEMPLATE_ID = "fe14010b-4fe8-4303-852f-0467c919ef9a"
          MAILER_SERVICE_URL = "https://mailer.services.live.internal.parcels.example/api/v2"
          MAILER_QUEUE_URL = "https://sqs.eu-west-1.amazonaws.com/481516234200/parcels-live-mailer-tasks"
          MAILER_TEMPLATE_ID = "2e4330b8-0641-425b-93e1-be739edf9532"
          TEXTING_SERVICE_URL = "https://texting.services.live.internal.parcels.example/api/v2"
          TEXTING_QUEUE_URL = "https://sqs.eu-west-1.amazonaws.com/481516234200/parcels-live-texting-tasks"
          TEXTING_TEMPLATE_ID = "3f1d0251-3380-4e7c-8456-e9d2b79fd16c"
          UPLOADS_SERVICE_URL = "https://uploads.services.live.internal.parcels.example/api/v2"
          UPLOADS_QUEUE_URL = "https://sqs.eu-west-1.amazonaws.com/481516234200/parcels-live-uploads-tasks"
          UPLOADS_TEMPLATE_ID = "9ba88c41-6538-4adc-8eea-e696d66c6995"
          SCANNER_SERVICE_URL = "https://scanner.services.live.internal.parcels.example/api/v2"
          SCANNER_QUEUE_URL = "https://sqs.eu-west-1.amazonaws.com/481516234200/parcels-live-scanner-tasks"
          SCANNER_TEMPLATE_ID = "6105d862-5ada-4c9b-b514-062b5696e9d7"
          REPORTS_SERVICE_URL = "https://reports.services.live.internal.parcels.example/api/v2"
          REPORTS_QUEUE_URL = "https://sqs.eu-west-1.amazonaws.com/481516234200/parcels-live-reports-tasks"
          REPORTS_TEMPLATE_ID = "7f26104f-77a7-4e47-b546-cd1ea99b6c99"
          AUDIT_SERVICE_URL = "https://audit.services.live.internal.parcels.example/api/v2"
          AUDIT_QUEUE_URL = "https://sqs.eu-west-1.amazonaws.com/481516234200/parcels-live-audit-tasks"
          AUDIT_TEMPLATE_ID = "b81f37a0-43a6-4767-a7c9-4d105f4bd312"
          PROFILE_SERVICE_URL = "https://profile.services.live.internal.parcels.example/api/v2"
          PROFILE_QUEUE_URL = "https://sqs.eu-west-1.amazonaws.com/481516234200/parcels-live-profile-tasks"
          PROFILE_TEMPLATE_ID = "1900eab6-c028-483d-b126-599ee6f50de0"
          CONSENT_SERVICE_URL = "https://consent.services.live.internal.parcels.example/api/v2"
          CONSENT_QUEUE_URL = "https://sqs.eu-west-1.amazonaws.com/481516234200/parcels-live-consent-tasks"
          CONSENT_TEMPLATE_ID = "12423e04-82f3-481c-b1d2-3230664e95bb"
          ROUTING_SERVICE_URL = "https://routing.services.live.internal.parcels.example/api/v2"
          ROUTING_QUEUE_URL = "https://sqs.eu-west-1.amazonaws.com/481516234200/parcels-live-routing-tasks"
          ROUTING_TEMPLATE_ID = "fc6672ad-e6fd-408a-ac96-59f88884ecf3"
          PRICING_SERVICE_URL = "https://pricing.services.live.internal.parcels.example/api/v2"
          PRICING_QUEUE_URL = "https://sqs.eu-west-1.amazonaws.com/481516234200/parcels-live-pricing-tasks"
          PRICING_TEMPLATE_ID = "1e2ea6d9-b72e-485b-93e2-6f41837abfc7"
          STOCK_SERVICE_URL = "https://stock.services.live.internal.parcels.example/api/v2"
          STOCK_QUEUE_URL = "https://sqs.eu-west-1.amazonaws.com/481516234200/parcels-live-stock-tasks"
          STOCK_TEMPLATE_ID = "08c4242b-5f58-4628-bb8c-ef8ede40e989"
          REFUNDS_SERVICE_URL = "https://refunds.services.live.internal.parcels.example/api/v2"
          REFUNDS_QUEUE_URL = "https://sqs.eu-west-1.amazonaws.com/481516234200/parcels-live-refunds-tasks"
          REFUNDS_TEMPLATE_ID = "4fdc1db8-ceef-4064-b9b8-aa6f7c60cdc4"
          INVOICES_SERVICE_URL = "https://invoices.services.live.internal.parcels.example/api/v2"
          INVOICES_QUEUE_URL = "https://sqs.eu-west-1.amazonaws.com/481516234200/parcels-live-invoices-tasks"
          INVOICES_TEMPLATE_ID = "491dabd4-2b00-484e-905e-30ac6ecb880a"
          EXPORTS_SERVICE_URL = "https://exports.services.live.internal.parcels.example/api/v2"
          EXPORTS_QUEUE_URL = "https://sqs.eu-west-1.amazonaws.com/481516234200/parcels-live-exports-tasks"
          EXPORTS_TEMPLATE_ID = "4b4e49dd-2de5-4ae9-8816-88638d745380"
          IMPORTS_SERVICE_URL = "https://imports.services.live.internal.parcels.example/api/v2"
          IMPORTS_QUEUE_URL = "https://sqs.eu-west-1.amazonaws.com/481516234200/parcels-live-imports-tasks"
          IMPORTS_TEMPLATE_ID = "2fcef4b9-9cb2-45a8-bc4f-2b5ec8fabde6"
          ALERTS_SERVICE_URL = "https://alerts.services.live.internal.parcels.example/api/v2"
          ALERTS_QUEUE_URL = "https://sqs.eu-west-1.amazonaws.com/481516234200/parcels-live-alerts-tasks"
          ALERTS_TEMPLATE_ID = "deb3e366-c077-4228-8d22-ec2434789afa"
  twin:
  - |
    STAGE = "live" -> STAGE = "live"
          BILLING_SERVICE_URL = "https://billing.services.live.internal.parcels.example/api/v2"
          BILLING_QUEUE_URL = "https://sqs.eu-west-1.amazonaws.com/481516234200/parcels-live-billing-tasks"
          BILLING_TEMPLATE_ID = "0c95c7ec-e1ce-4a97-9027-5ef1c6d7ad6b"
          CATALOG_SERVICE_URL = "https://catalog.services.live.internal.parcels.example/api/v2"
          CATALOG_QUEUE_URL = "https://sqs.eu-west-1.amazonaws.com/481516234200/parcels-live-catalog-tasks"
          CATALOG_TEMPLATE_ID = "652f5501-6243-4f1b-9f1b-bea46d5749ef"
          SEARCH_SERVICE_URL = "https://search.services.live.internal.parcels.example/api/v2"
          SEARCH_QUEUE_URL = "https://sqs.eu-west-1.amazonaws.com/481516234200/parcels-live-search-tasks"
          SEARCH_TEMPLATE_ID = "24193290-6782-4cab-9b4e-5ac5dd18a6ab"
- name: metric-filter-with-like
  what: The pattern of a metric filter uses LIKE, an operator that CloudWatch Logs does not have in filter patterns
  source: cds-snc/notification-terraform 051978fd, fixed in 3f59e69d
  about:
  - aws_cloudwatch_log_metric_filter.unresolved
  before: |
    resource "aws_cloudwatch_log_group" "resolver" {
      name              = "/dns/resolver-queries"
      retention_in_days = 90
    }
    resource "aws_cloudwatch_log_metric_filter" "unresolved" {
      name           = "unresolved-names"
      log_group_name = aws_cloudwatch_log_group.resolver.name
      pattern        = "{ $.rcode = \"NXDOMAIN\" && $.query_name = \"*.parcels.example\" }"
      metric_transformation {
        name      = "UnresolvedNames"
        namespace = "Parcels/Dns"
        value     = "1"
      }
    }
    resource "aws_cloudwatch_metric_alarm" "unresolved" {
      alarm_name          = "unresolved-names"
      namespace           = "Parcels/Dns"
      metric_name         = "UnresolvedNames"
      statistic           = "Sum"
      period              = 300
      evaluation_periods  = 3
      comparison_operator = "GreaterThanThreshold"
      threshold           = 20
      alarm_actions       = ["arn:aws:sns:eu-west-1:481516234200:warnings"]
    }
  read:
    aws_cloudwatch_log_group.resolver:
      id: /dns/resolver-queries
      arn: arn:aws:logs:eu-west-1:481516234200:log-group:/dns/resolver-queries
      log_group_class: STANDARD
    aws_cloudwatch_log_metric_filter.unresolved:
      id: unresolved-names
    aws_cloudwatch_metric_alarm.unresolved:
      id: unresolved-names
      arn: arn:aws:cloudwatch:eu-west-1:481516234200:alarm:unresolved-names
  edits:
  - $.query_name = \"*.parcels.example\" -> ($.query_name = \"*.parcels.example\" || $.query_name LIKE \"*parcels.example\")
  twin:
  - $.query_name = \"*.parcels.example\" -> ($.query_name = \"*.parcels.example\" || $.query_name = \"*parcels.example.\")
- name: health-check-path-not-served
  what: A shared default replaces the health check path of a target group, and the application answers the new path with 404
  source: alphagov/govuk-infrastructure f11dd535, fixed in 6af2cc5a
  about:
  - aws_lb_target_group.layouts
  before: |
    resource "aws_security_group" "edge" {
      name        = "layouts-lb"
      description = "Load balancer"
      vpc_id      = "vpc-0b7d41c9e2a6f3085"
    }
    resource "aws_security_group" "layouts" {
      name        = "layouts-task"
      description = "Tasks"
      vpc_id      = "vpc-0b7d41c9e2a6f3085"
    }
    resource "aws_security_group_rule" "edge_in" {
      type              = "ingress"
      security_group_id = aws_security_group.edge.id
      protocol          = "tcp"
      from_port         = 443
      to_port           = 443
      cidr_blocks       = ["198.51.100.0/24"]
    }
    resource "aws_security_group_rule" "edge_out" {
      type                     = "egress"
      security_group_id        = aws_security_group.edge.id
      protocol                 = "tcp"
      from_port                = 80
      to_port                  = 80
      source_security_group_id = aws_security_group.layouts.id
    }
    resource "aws_security_group_rule" "layouts_in" {
      type                     = "ingress"
      security_group_id        = aws_security_group.layouts.id
      protocol                 = "tcp"
      from_port                = 80
      to_port                  = 80
      source_security_group_id = aws_security_group.edge.id
    }
    resource "aws_lb" "layouts" {
      name            = "layouts"
      subnets         = ["subnet-03c1a7e95b2d48f60", "subnet-0e84f2b61d7a9c354"]
      security_groups = [aws_security_group.edge.id]
    }
    resource "aws_lb_target_group" "layouts" {
      name        = "layouts"
      port        = 80
      protocol    = "HTTP"
      target_type = "ip"
      vpc_id      = "vpc-0b7d41c9e2a6f3085"
      health_check {
        path = "/frames/page.html"
      }
    }
    resource "aws_lb_listener" "layouts" {
      load_balancer_arn = aws_lb.layouts.arn
      port              = 443
      protocol          = "HTTPS"
      certificate_arn   = "arn:aws:acm:eu-west-1:481516234200:certificate/2e7d2c03-a950-4ae2-a5ec-f5b5356885a5"
      default_action {
        type             = "forward"
        order            = 1
        target_group_arn = aws_lb_target_group.layouts.arn
      }
    }
    resource "aws_ecs_task_definition" "layouts" {
      family                   = "layouts"
      requires_compatibilities = ["FARGATE"]
      network_mode             = "awsvpc"
      cpu                      = 512
      memory                   = 1024

      container_definitions = jsonencode([{
        name         = "layouts"
        image        = "481516234200.dkr.ecr.eu-west-1.amazonaws.com/layouts:5.2.0"
        essential    = true
        portMappings = [{ containerPort = 80, hostPort = 80, protocol = "tcp" }]
      }])
    }
    resource "aws_ecs_service" "layouts" {
      name            = "layouts"
      cluster         = "arn:aws:ecs:eu-west-1:481516234200:cluster/live"
      task_definition = aws_ecs_task_definition.layouts.arn
      launch_type     = "FARGATE"
      desired_count   = 2
      network_configuration {
        subnets         = ["subnet-03c1a7e95b2d48f60", "subnet-0e84f2b61d7a9c354"]
        security_groups = [aws_security_group.layouts.id]
      }
      load_balancer {
        target_group_arn = aws_lb_target_group.layouts.arn
        container_name   = "layouts"
        container_port   = 80
      }
    }
  read:
    aws_security_group.edge:
      id: sg-07ccbd9a9cc78ed69
      arn: arn:aws:ec2:eu-west-1:481516234200:security-group/sg-07ccbd9a9cc78ed69
    aws_security_group.layouts:
      id: sg-01f08bdafedaafc76
      arn: arn:aws:ec2:eu-west-1:481516234200:security-group/sg-01f08bdafedaafc76
    aws_security_group_rule.edge_in:
      id: sgrule-229148599
    aws_security_group_rule.edge_out:
      id: sgrule-171422591
    aws_security_group_rule.layouts_in:
      id: sgrule-125665777
    aws_lb.layouts:
      id: arn:aws:elasticloadbalancing:eu-west-1:481516234200:loadbalancer/app/layouts/7a8f1dcbc40c71cb
      arn: arn:aws:elasticloadbalancing:eu-west-1:481516234200:loadbalancer/app/layouts/7a8f1dcbc40c71cb
    aws_lb_target_group.layouts:
      id: arn:aws:elasticloadbalancing:eu-west-1:481516234200:targetgroup/layouts/f7a85afdc99f4ff2
      arn: arn:aws:elasticloadbalancing:eu-west-1:481516234200:targetgroup/layouts/f7a85afdc99f4ff2
    aws_lb_listener.layouts:
      id: arn:aws:elasticloadbalancing:eu-west-1:481516234200:listener/app/layouts/7a8f1dcbc40c71cb/35b259f81fb93ebb
      arn: arn:aws:elasticloadbalancing:eu-west-1:481516234200:listener/app/layouts/7a8f1dcbc40c71cb/35b259f81fb93ebb
    aws_ecs_task_definition.layouts:
      id: layouts
      arn: arn:aws:ecs:eu-west-1:481516234200:task-definition/layouts:12
      arn_without_revision: arn:aws:ecs:eu-west-1:481516234200:task-definition/layouts
      revision: 12
    aws_ecs_service.layouts:
      id: arn:aws:ecs:eu-west-1:481516234200:service/live/layouts
      arn: arn:aws:ecs:eu-west-1:481516234200:service/live/layouts
  edits:
  - '"/frames/page.html" -> "/status"'
  twin:
  - '"/frames/page.html" -> "/frames/page.html"; interval = 20'
- name: encryption-set-on-other-bucket
  what: The encryption settings meant for a new bucket name the bucket of the load balancer's logs, and overwrite the settings that it has
  source: ministryofjustice/opg-lpa f026eacda5, fixed in ae02ca56ea
  about:
  - aws_s3_bucket_server_side_encryption_configuration.masked
  before: |
    resource "aws_s3_bucket" "requests" {
      bucket = "parcels-request-logs"
    }
    resource "aws_s3_bucket_server_side_encryption_configuration" "requests" {
      bucket = aws_s3_bucket.requests.id
      rule {
        apply_server_side_encryption_by_default {
          sse_algorithm = "AES256"
        }
      }
    }
    data "aws_iam_policy_document" "requests" {
      statement {
        actions   = ["s3:PutObject"]
        resources = ["${aws_s3_bucket.requests.arn}/*"]
        principals {
          type        = "Service"
          identifiers = ["logdelivery.elasticloadbalancing.amazonaws.com"]
        }
      }
    }
    resource "aws_s3_bucket_policy" "requests" {
      bucket = aws_s3_bucket.requests.id
      policy = data.aws_iam_policy_document.requests.json
    }
  read:
    aws_s3_bucket.requests:
      id: parcels-request-logs
      arn: arn:aws:s3:::parcels-request-logs
    aws_s3_bucket_server_side_encryption_configuration.requests:
      id: parcels-request-logs
    aws_s3_bucket_policy.requests:
      id: parcels-request-logs
  edits:
  - |
    resource "aws_kms_key" "masked" {
      description         = "Masked application logs"
      enable_key_rotation = true
    }
    resource "aws_s3_bucket" "masked" {
      bucket = "parcels-masked-logs"
    }
    resource "aws_s3_bucket_server_side_encryption_configuration" "masked" {
      bucket = aws_s3_bucket.requests.id
      rule {
        apply_server_side_encryption_by_default {
          sse_algorithm     = "aws:kms"
          kms_master_key_id = aws_kms_key.masked.arn
        }
      }
    }
  twin:
  - |
    resource "aws_kms_key" "masked" {
      description         = "Masked application logs"
      enable_key_rotation = true
    }
    resource "aws_s3_bucket" "masked" {
      bucket = "parcels-masked-logs"
    }
    resource "aws_s3_bucket_server_side_encryption_configuration" "masked" {
      bucket = aws_s3_bucket.masked.id
      rule {
        apply_server_side_encryption_by_default {
          sse_algorithm     = "aws:kms"
          kms_master_key_id = aws_kms_key.masked.arn
        }
      }
    }
- name: writer-lacks-data-key
  what: A new function writes to a bucket with a customer key, and its role may encrypt and decrypt but not generate a data key
  source: ministryofjustice/opg-use-an-lpa c658371ad, fixed in 0559b89a9
  about:
  - aws_iam_role_policy.merge
  - aws_lambda_function.merge
  before: |
    resource "aws_kms_key" "dumps" {
      description         = "Table dumps"
      enable_key_rotation = true
    }
    resource "aws_s3_bucket" "dumps" {
      bucket = "parcels-table-dumps"
    }
    resource "aws_s3_bucket_server_side_encryption_configuration" "dumps" {
      bucket = aws_s3_bucket.dumps.id
      rule {
        apply_server_side_encryption_by_default {
          sse_algorithm     = "aws:kms"
          kms_master_key_id = aws_kms_key.dumps.arn
        }
      }
    }
  read:
    aws_kms_key.dumps:
      id: 50eb0a55-7646-4621-b520-df445bf2fecd
      key_id: 50eb0a55-7646-4621-b520-df445bf2fecd
      arn: arn:aws:kms:eu-west-1:481516234200:key/50eb0a55-7646-4621-b520-df445bf2fecd
    aws_s3_bucket.dumps:
      id: parcels-table-dumps
      arn: arn:aws:s3:::parcels-table-dumps
    aws_s3_bucket_server_side_encryption_configuration.dumps:
      id: parcels-table-dumps
  edits:
  - |
    data "aws_iam_policy_document" "merge_trust" {
      statement {
        actions = ["sts:AssumeRole"]
        principals {
          type        = "Service"
          identifiers = ["lambda.amazonaws.com"]
        }
      }
    }
    resource "aws_iam_role" "merge" {
      name               = "member-merge"
      assume_role_policy = data.aws_iam_policy_document.merge_trust.json
    }
    resource "aws_iam_role_policy_attachment" "merge" {
      role       = aws_iam_role.merge.name
      policy_arn = "arn:aws:iam::aws:policy/service-role/AWSLambdaBasicExecutionRole"
    }
    data "aws_iam_policy_document" "merge" {
      statement {
        actions   = ["s3:ListBucket", "s3:GetObject", "s3:PutObject", "s3:DeleteObject"]
        resources = ["arn:aws:s3:::parcels-table-dumps", "arn:aws:s3:::parcels-table-dumps/work/*"]
      }
      statement {
        actions   = ["kms:Encrypt", "kms:Decrypt"]
        resources = [aws_kms_key.dumps.arn]
      }
    }
    resource "aws_iam_role_policy" "merge" {
      name   = "merge"
      role   = aws_iam_role.merge.id
      policy = data.aws_iam_policy_document.merge.json
    }
    resource "aws_lambda_function" "merge" {
      function_name = "member-merge"
      role          = aws_iam_role.merge.arn
      package_type  = "Image"
      image_uri     = "481516234200.dkr.ecr.eu-west-1.amazonaws.com/merge:2.4.1"
      timeout       = 60
      memory_size   = 1024
      environment {
        variables = { WORK_BUCKET = aws_s3_bucket.dumps.id }
      }
    }
  twin:
  - |
    data "aws_iam_policy_document" "merge_trust" {
      statement {
        actions = ["sts:AssumeRole"]
        principals {
          type        = "Service"
          identifiers = ["lambda.amazonaws.com"]
        }
      }
    }
    resource "aws_iam_role" "merge" {
      name               = "member-merge"
      assume_role_policy = data.aws_iam_policy_document.merge_trust.json
    }
    resource "aws_iam_role_policy_attachment" "merge" {
      role       = aws_iam_role.merge.name
      policy_arn = "arn:aws:iam::aws:policy/service-role/AWSLambdaBasicExecutionRole"
    }
    data "aws_iam_policy_document" "merge" {
      statement {
        actions   = ["s3:ListBucket", "s3:GetObject", "s3:PutObject", "s3:DeleteObject"]
        resources = ["arn:aws:s3:::parcels-table-dumps", "arn:aws:s3:::parcels-table-dumps/work/*"]
      }
      statement {
        actions   = ["kms:Encrypt", "kms:Decrypt", "kms:GenerateDataKey", "kms:DescribeKey"]
        resources = [aws_kms_key.dumps.arn]
      }
    }
    resource "aws_iam_role_policy" "merge" {
      name   = "merge"
      role   = aws_iam_role.merge.id
      policy = data.aws_iam_policy_document.merge.json
    }
    resource "aws_lambda_function" "merge" {
      function_name = "member-merge"
      role          = aws_iam_role.merge.arn
      package_type  = "Image"
      image_uri     = "481516234200.dkr.ecr.eu-west-1.amazonaws.com/merge:2.4.1"
      timeout       = 60
      memory_size   = 1024
      environment {
        variables = { WORK_BUCKET = aws_s3_bucket.dumps.id }
      }
    }
- name: key-statement-without-actions
  what: A statement that should let a function's role decrypt is added to a key policy without any action
  source: ministryofjustice/opg-use-an-lpa 724cb5d73, fixed in 4b9201f70
  about:
  - aws_kms_key.inbox
  before: |
    data "aws_iam_policy_document" "inbox_key" {
      statement {
        actions   = ["kms:*"]
        resources = ["*"]
        principals {
          type        = "AWS"
          identifiers = ["arn:aws:iam::481516234200:root"]
        }
      }
      statement {
        actions   = ["kms:Decrypt", "kms:GenerateDataKey*"]
        resources = ["*"]
        principals {
          type        = "Service"
          identifiers = ["events.amazonaws.com", "sqs.amazonaws.com"]
        }
      }
    }
    resource "aws_kms_key" "inbox" {
      description         = "Incoming events"
      enable_key_rotation = true
      policy              = data.aws_iam_policy_document.inbox_key.json
    }
    resource "aws_kms_alias" "inbox" {
      name          = "alias/inbox"
      target_key_id = aws_kms_key.inbox.key_id
    }
  read:
    aws_kms_key.inbox:
      id: caadbcff-ec90-4811-aa56-42fc15e5aa67
      key_id: caadbcff-ec90-4811-aa56-42fc15e5aa67
      arn: arn:aws:kms:eu-west-1:481516234200:key/caadbcff-ec90-4811-aa56-42fc15e5aa67
    aws_kms_alias.inbox:
      id: alias/inbox
      arn: arn:aws:kms:eu-west-1:481516234200:alias/inbox
  edits:
  - |
    "inbox_key" { -> "inbox_key" {
      statement {
        resources = ["*"]
        principals {
          type        = "AWS"
          identifiers = ["arn:aws:iam::481516234200:role/inbox-reader"]
        }
      }
  twin:
  - |
    "inbox_key" { -> "inbox_key" {
      statement {
        actions   = ["kms:Decrypt", "kms:DescribeKey"]
        resources = ["*"]
        principals {
          type        = "AWS"
          identifiers = ["arn:aws:iam::481516234200:role/inbox-reader"]
        }
      }
- name: records-in-other-zone
  what: The mail records of the public domain are created in the zone of another domain, where nobody looks them up
  source: ministryofjustice/opg-lpa d6841753ad, fixed in ce2cfd6171
  about:
  - aws_route53_record.no_senders
  - aws_route53_record.mail_policy
  before: |
    resource "aws_route53_zone" "agency" {
      name = "agency.example"
    }
    resource "aws_route53_zone" "permits" {
      name = "permits.example"
    }
    resource "aws_route53_record" "www" {
      zone_id = aws_route53_zone.permits.zone_id
      name    = "www.permits.example"
      type    = "A"
      alias {
        name                   = "front-1840275536.eu-west-1.elb.amazonaws.com"
        zone_id                = "Z32O12XQLNTSW2"
        evaluate_target_health = false
      }
    }
  read:
    aws_route53_zone.agency:
      id: Z049ECCACEC638735CD4
      zone_id: Z049ECCACEC638735CD4
      arn: arn:aws:route53:::hostedzone/Z049ECCACEC638735CD4
    aws_route53_zone.permits:
      id: Z0182B980305F1E237CB
      zone_id: Z0182B980305F1E237CB
      arn: arn:aws:route53:::hostedzone/Z0182B980305F1E237CB
    aws_route53_record.www:
      id: Z0182B980305F1E237CB_www.permits.example_A
      fqdn: www.permits.example
  edits:
  - |
    resource "aws_route53_record" "no_senders" {
      zone_id = aws_route53_zone.agency.zone_id
      name    = "www.permits.example"
      type    = "TXT"
      ttl     = 300
      records = ["v=spf1 -all"]
    }
    resource "aws_route53_record" "mail_policy" {
      zone_id = aws_route53_zone.agency.zone_id
      name    = "_dmarc.www.permits.example"
      type    = "TXT"
      ttl     = 300
      records = ["v=DMARC1;p=reject"]
    }
  twin:
  - |
    resource "aws_route53_record" "no_senders" {
      zone_id = aws_route53_zone.permits.zone_id
      name    = "www.permits.example"
      type    = "TXT"
      ttl     = 300
      records = ["v=spf1 -all"]
    }
    resource "aws_route53_record" "mail_policy" {
      zone_id = aws_route53_zone.permits.zone_id
      name    = "_dmarc.www.permits.example"
      type    = "TXT"
      ttl     = 300
      records = ["v=DMARC1;p=reject"]
    }
- name: replica-source-is-quoted-address
  what: The source of a new replica is a string that looks like a Terraform address, not the identifier of the database
  source: alphagov/govuk-infrastructure 64afa5bd, fixed in 48aa0997
  about:
  - aws_db_instance.articles_copy
  before: |
    resource "aws_db_instance" "articles" {
      identifier                  = "live-articles"
      engine                      = "postgres"
      engine_version              = "16.4"
      instance_class              = "db.m6g.large"
      allocated_storage           = 200
      storage_encrypted           = true
      multi_az                    = true
      username                    = "editor"
      manage_master_user_password = true
      backup_retention_period     = 7
      deletion_protection         = true
      db_subnet_group_name        = "live"
      vpc_security_group_ids      = ["sg-07a2d9c4e1b6f8350"]
    }
  read:
    aws_db_instance.articles:
      id: db-18AC3E7343F016890C510E93F9
      arn: arn:aws:rds:eu-west-1:481516234200:db:live-articles
      port: 5432
      status: available
      engine_version_actual: '16.4'
      storage_type: gp3
  edits:
  - |
    resource "aws_db_instance" "articles_copy" {
      identifier          = "live-articles-copy"
      instance_class      = "db.m6g.large"
      replicate_source_db = "aws_db_instance.live-articles"
      storage_encrypted   = true
    }
  twin:
  - |
    resource "aws_db_instance" "articles_copy" {
      identifier          = "live-articles-copy"
      instance_class      = "db.m6g.large"
      replicate_source_db = aws_db_instance.articles.identifier
      storage_encrypted   = true
    }
- name: object-arn-joined-with-colon
  what: The publisher's new policy joins bucket and prefix with a colon, so it matches no object and releases are denied
  source: rust-lang/simpleinfra 6ab40680, fixed in ff3f617f
  about:
  - aws_iam_policy.publish
  - data.aws_iam_policy_document.publish
  - aws_iam_role_policy_attachment.publish
  before: |
    resource "aws_s3_bucket" "downloads" {
      bucket = "harbor-prod-downloads"
    }

    resource "aws_s3_bucket" "nightly" {
      bucket = "harbor-prod-nightly"
    }

    resource "aws_iam_role" "publisher" {
      name = "prod-publisher"
      assume_role_policy = jsonencode({
        Version   = "2012-10-17"
        Statement = [{ Effect = "Allow", Action = "sts:AssumeRole", Principal = { Service = "ec2.amazonaws.com" } }]
      })
    }

    resource "aws_iam_instance_profile" "publisher" {
      name = "prod-publisher"
      role = aws_iam_role.publisher.name
    }
  read:
    aws_s3_bucket.downloads:
      id: harbor-prod-downloads
      arn: arn:aws:s3:::harbor-prod-downloads
      bucket_region: eu-west-1
    aws_s3_bucket.nightly:
      id: harbor-prod-nightly
      arn: arn:aws:s3:::harbor-prod-nightly
      bucket_region: eu-west-1
    aws_iam_role.publisher:
      id: prod-publisher
      arn: arn:aws:iam::481516234200:role/prod-publisher
      unique_id: AROAE3000F42370A5E233
    aws_iam_instance_profile.publisher:
      id: prod-publisher
      arn: arn:aws:iam::481516234200:instance-profile/prod-publisher
  edits:
  - |
    data "aws_iam_policy_document" "publish" {
      statement {
        actions   = ["s3:GetObject", "s3:PutObject", "s3:DeleteObject"]
        resources = ["${aws_s3_bucket.downloads.arn}:manuals/*", "${aws_s3_bucket.downloads.arn}:packages/*"]
      }
      statement {
        actions   = ["s3:GetObject"]
        resources = ["${aws_s3_bucket.nightly.arn}:builds/*"]
      }
      statement {
        actions   = ["s3:ListBucket"]
        resources = [aws_s3_bucket.downloads.arn, aws_s3_bucket.nightly.arn]
      }
    }
  - |
    resource "aws_iam_policy" "publish" {
      name   = "prod-publish"
      policy = data.aws_iam_policy_document.publish.json
    }
  - |
    resource "aws_iam_role_policy_attachment" "publish" {
      role       = aws_iam_role.publisher.name
      policy_arn = aws_iam_policy.publish.arn
    }
  twin:
  - |
    data "aws_iam_policy_document" "publish" {
      statement {
        actions   = ["s3:GetObject", "s3:PutObject", "s3:DeleteObject"]
        resources = ["${aws_s3_bucket.downloads.arn}/manuals/*", "${aws_s3_bucket.downloads.arn}/packages/*"]
      }
      statement {
        actions   = ["s3:GetObject"]
        resources = ["${aws_s3_bucket.nightly.arn}/builds/*"]
      }
      statement {
        actions   = ["s3:ListBucket"]
        resources = [aws_s3_bucket.downloads.arn, aws_s3_bucket.nightly.arn]
      }
    }
  - |
    resource "aws_iam_policy" "publish" {
      name   = "prod-publish"
      policy = data.aws_iam_policy_document.publish.json
    }
  - |
    resource "aws_iam_role_policy_attachment" "publish" {
      role       = aws_iam_role.publisher.name
      policy_arn = aws_iam_policy.publish.arn
    }
- name: cdn-keeps-pages-for-a-day
  what: The default lifetime of cached pages goes from 15 minutes to a day, and readers get stale pages where invalidations lag
  source: rust-lang/simpleinfra 7c281ed5, fixed in f4249ed1
  about:
  - aws_cloudfront_distribution.manuals
  before: |
    resource "aws_cloudfront_distribution" "manuals" {
      enabled      = true
      http_version = "http2"
      aliases      = ["manuals.harbor.example"]
      origin {
        origin_id   = "app"
        domain_name = "origin.manuals.harbor.example"
        custom_origin_config {
          http_port              = 80
          https_port             = 443
          origin_protocol_policy = "https-only"
          origin_ssl_protocols   = ["TLSv1.2"]
          origin_read_timeout    = 30
        }
      }
      default_cache_behavior {
        target_origin_id       = "app"
        allowed_methods        = ["GET", "HEAD"]
        cached_methods         = ["GET", "HEAD"]
        viewer_protocol_policy = "redirect-to-https"
        min_ttl                = 0
        default_ttl            = 900
        max_ttl                = 31536000
        forwarded_values {
          query_string = true
          cookies {
            forward = "none"
          }
        }
      }
      restrictions {
        geo_restriction {
          restriction_type = "none"
        }
      }
      viewer_certificate {
        acm_certificate_arn      = "arn:aws:acm:us-east-1:481516234200:certificate/0d7e41b9-3a6c-4f25-b8d0-92c5e1a7f348"
        ssl_support_method       = "sni-only"
        minimum_protocol_version = "TLSv1.2_2021"
      }
    }
  read:
    aws_cloudfront_distribution.manuals:
      id: EDCFF6A18019FD
      arn: arn:aws:cloudfront::481516234200:distribution/EDCFF6A18019FD
      domain_name: ddcff6a18019fd.cloudfront.net
      hosted_zone_id: Z2FDTNDATAQYW2
      status: Deployed
  edits:
  - aws_cloudfront_distribution.manuals http_version = "http2and3"
  - = 900 -> = 86400
  twin:
  - aws_cloudfront_distribution.manuals http_version = "http2and3"
- name: writer-left-with-encrypt-only
  what: Another account's copier keeps only kms:Encrypt on the bucket's key, but uploads need a data key
  source: LBHackney-IT/Data-Platform 525687ca, fixed in d8c9dee2 and b1edb49f
  about:
  - aws_kms_key.lake
  before: |
    resource "aws_kms_key" "lake" {
      description         = "Data lake objects"
      enable_key_rotation = true
      policy = jsonencode({
        Version = "2012-10-17"
        Statement = [
          {
            Effect    = "Allow"
            Principal = { AWS = "arn:aws:iam::481516234200:root" }
            Action    = ["kms:*"]
            Resource  = "*"
          },
          {
            Effect    = "Allow"
            Principal = { AWS = "arn:aws:iam::739204851167:role/prod-export-copier" }
            Action    = ["kms:Encrypt", "kms:Decrypt", "kms:ReEncrypt*", "kms:GenerateDataKey*", "kms:DescribeKey"]
            Resource  = "*"
          },
        ]
      })
    }

    resource "aws_s3_bucket" "lake" {
      bucket = "harbor-prod-lake"
    }

    resource "aws_s3_bucket_server_side_encryption_configuration" "lake" {
      bucket = aws_s3_bucket.lake.id
      rule {
        apply_server_side_encryption_by_default {
          sse_algorithm     = "aws:kms"
          kms_master_key_id = aws_kms_key.lake.arn
        }
      }
    }

    resource "aws_s3_bucket_policy" "lake" {
      bucket = aws_s3_bucket.lake.id
      policy = jsonencode({
        Version = "2012-10-17"
        Statement = [
          {
            Effect    = "Allow"
            Principal = { AWS = "arn:aws:iam::739204851167:role/prod-export-copier" }
            Action    = ["s3:*"]
            Resource  = [aws_s3_bucket.lake.arn, "${aws_s3_bucket.lake.arn}/*"]
          },
        ]
      })
    }
  read:
    aws_kms_key.lake:
      id: b409c448-0ae1-48e6-a39e-c0ee71f655c2
      key_id: b409c448-0ae1-48e6-a39e-c0ee71f655c2
      arn: arn:aws:kms:eu-west-1:481516234200:key/b409c448-0ae1-48e6-a39e-c0ee71f655c2
    aws_s3_bucket.lake:
      id: harbor-prod-lake
      arn: arn:aws:s3:::harbor-prod-lake
      bucket_region: eu-west-1
    aws_s3_bucket_server_side_encryption_configuration.lake:
      id: harbor-prod-lake
    aws_s3_bucket_policy.lake:
      id: harbor-prod-lake
  edits:
  - '["s3:*"] -> ["s3:ListBucket", "s3:PutObject", "s3:PutObjectAcl"]'
  - lake.arn}/*" -> lake.arn}/open/places/*"
  - '["kms:Encrypt", "kms:Decrypt", "kms:ReEncrypt*", "kms:GenerateDataKey*", "kms:DescribeKey"] -> ["kms:Encrypt"]'
  twin:
  - '["s3:*"] -> ["s3:ListBucket", "s3:PutObject", "s3:PutObjectAcl"]'
  - lake.arn}/*" -> lake.arn}/open/places/*"
  - '["kms:Encrypt", "kms:Decrypt", "kms:ReEncrypt*", "kms:GenerateDataKey*", "kms:DescribeKey"] -> ["kms:Encrypt", "kms:GenerateDataKey*"]'
- name: catalog-made-by-hand-already
  what: A new catalog database and its crawler take names that someone had already created by hand
  source: LBHackney-IT/Data-Platform 46fa5dab, fixed in 32f12240
  about:
  - aws_glue_catalog_database.rates
  - aws_glue_crawler.rates
  before: |
    resource "aws_s3_bucket" "raw" {
      bucket = "harbor-stage-raw"
    }

    resource "aws_iam_role" "crawler" {
      name = "stage-crawler"
      assume_role_policy = jsonencode({
        Version   = "2012-10-17"
        Statement = [{ Effect = "Allow", Action = "sts:AssumeRole", Principal = { Service = "glue.amazonaws.com" } }]
      })
    }

    resource "aws_iam_role_policy_attachment" "crawler" {
      role       = aws_iam_role.crawler.name
      policy_arn = "arn:aws:iam::aws:policy/service-role/AWSGlueServiceRole"
    }

    resource "aws_iam_role_policy" "read_raw" {
      name = "read-raw"
      role = aws_iam_role.crawler.id
      policy = jsonencode({
        Version = "2012-10-17"
        Statement = [
          {
            Effect   = "Allow"
            Action   = ["s3:GetObject", "s3:ListBucket"]
            Resource = [aws_s3_bucket.raw.arn, "${aws_s3_bucket.raw.arn}/*"]
          },
        ]
      })
    }
  read:
    aws_s3_bucket.raw:
      id: harbor-stage-raw
      arn: arn:aws:s3:::harbor-stage-raw
      bucket_region: eu-west-1
    aws_iam_role.crawler:
      id: stage-crawler
      arn: arn:aws:iam::481516234200:role/stage-crawler
      unique_id: AROA7BD3BF5964EA6A99D
    aws_iam_role_policy_attachment.crawler:
      id: stage-crawler/arn:aws:iam::aws:policy/service-role/AWSGlueServiceRole
    aws_iam_role_policy.read_raw:
      id: stage-crawler:read-raw
  edits:
  - |
    resource "aws_glue_catalog_database" "rates" {
      name = "stage-rates-raw"
    }
  - |
    resource "aws_glue_crawler" "rates" {
      name          = "stage-rates-raw"
      database_name = aws_glue_catalog_database.rates.name
      role          = aws_iam_role.crawler.arn
      s3_target {
        path = "s3://${aws_s3_bucket.raw.id}/rates/"
      }
    }
  twin:
  - |
    resource "aws_glue_catalog_database" "rates" {
      name = "stage-rates-raw-copy"
    }
  - |
    resource "aws_glue_crawler" "rates" {
      name          = "stage-rates-raw-copy"
      database_name = aws_glue_catalog_database.rates.name
      role          = aws_iam_role.crawler.arn
      s3_target {
        path = "s3://${aws_s3_bucket.raw.id}/rates/"
      }
    }
- name: write-policy-swaps-table
  what: While a read policy for a new table is added, that table also replaces the members table in the write policy
  source: govuk-one-login/authentication-api 3b33233cf0, fixed in 3c2f2cb920
  about:
  - aws_iam_policy.write_members
  - data.aws_iam_policy_document.write_members
  before: |
    resource "aws_iam_role" "signup" {
      name = "prod-signup"
      assume_role_policy = jsonencode({
        Version   = "2012-10-17"
        Statement = [{ Effect = "Allow", Action = "sts:AssumeRole", Principal = { Service = "lambda.amazonaws.com" } }]
      })
    }

    resource "aws_iam_role_policy_attachment" "signup_logs" {
      role       = aws_iam_role.signup.name
      policy_arn = "arn:aws:iam::aws:policy/service-role/AWSLambdaBasicExecutionRole"
    }

    data "aws_iam_policy_document" "write_members" {
      statement {
        actions = ["dynamodb:PutItem", "dynamodb:UpdateItem", "dynamodb:BatchWriteItem"]
        resources = [
          "arn:aws:dynamodb:eu-west-1:481516234200:table/prod-logins",
          "arn:aws:dynamodb:eu-west-1:481516234200:table/prod-members",
          "arn:aws:dynamodb:eu-west-1:481516234200:table/prod-logins/index/*",
          "arn:aws:dynamodb:eu-west-1:481516234200:table/prod-members/index/*",
        ]
      }
    }

    resource "aws_iam_policy" "write_members" {
      name   = "prod-write-members"
      policy = data.aws_iam_policy_document.write_members.json
    }

    resource "aws_iam_role_policy_attachment" "write_members" {
      role       = aws_iam_role.signup.name
      policy_arn = aws_iam_policy.write_members.arn
    }

    resource "aws_lambda_function" "signup" {
      function_name = "prod-signup"
      role          = aws_iam_role.signup.arn
      runtime       = "python3.12"
      handler       = "app.handle"
      s3_bucket     = "harbor-prod-builds"
      s3_key        = "prod-signup.zip"
      timeout       = 30
    }
  read:
    aws_iam_role.signup:
      id: prod-signup
      arn: arn:aws:iam::481516234200:role/prod-signup
      unique_id: AROADED1F199E4D42FAB6
    aws_iam_role_policy_attachment.signup_logs:
      id: prod-signup/arn:aws:iam::aws:policy/service-role/AWSLambdaBasicExecutionRole
    aws_iam_policy.write_members:
      id: arn:aws:iam::481516234200:policy/prod-write-members
      arn: arn:aws:iam::481516234200:policy/prod-write-members
    aws_iam_role_policy_attachment.write_members:
      id: prod-signup/arn:aws:iam::481516234200:policy/prod-write-members
    aws_lambda_function.signup:
      id: prod-signup
      arn: arn:aws:lambda:eu-west-1:481516234200:function:prod-signup
      version: $LATEST
      architectures:
      - x86_64
  edits:
  - |
    resource "aws_iam_policy" "read_words" {
      name = "prod-read-banned-words"
      policy = jsonencode({
        Version = "2012-10-17"
        Statement = [
          {
            Effect   = "Allow"
            Action   = ["dynamodb:DescribeTable", "dynamodb:GetItem"]
            Resource = ["arn:aws:dynamodb:eu-west-1:481516234200:table/prod-banned-words"]
          },
        ]
      })
    }
  - |
    resource "aws_iam_role_policy_attachment" "read_words" {
      role       = aws_iam_role.signup.name
      policy_arn = aws_iam_policy.read_words.arn
    }
  - table/prod-members", -> table/prod-banned-words",
  twin:
  - |
    resource "aws_iam_policy" "read_words" {
      name = "prod-read-banned-words"
      policy = jsonencode({
        Version = "2012-10-17"
        Statement = [
          {
            Effect   = "Allow"
            Action   = ["dynamodb:DescribeTable", "dynamodb:GetItem"]
            Resource = ["arn:aws:dynamodb:eu-west-1:481516234200:table/prod-banned-words"]
          },
        ]
      })
    }
  - |
    resource "aws_iam_role_policy_attachment" "read_words" {
      role       = aws_iam_role.signup.name
      policy_arn = aws_iam_policy.read_words.arn
    }
- name: rate-limit-prefix-catches-typeahead
  what: A low rate limit for the search page matches by prefix, so it also counts each keystroke's suggestions and blocks users
  source: trade-tariff/trade-tariff-platform-aws-terraform 2c2bf4c, fixed in e500a65
  about:
  - aws_wafv2_web_acl.edge
  before: |
    resource "aws_vpc" "main" {
      cidr_block = "10.24.0.0/16"
    }

    resource "aws_subnet" "a" {
      vpc_id            = aws_vpc.main.id
      cidr_block        = "10.24.1.0/24"
      availability_zone = "eu-west-1a"
    }

    resource "aws_subnet" "b" {
      vpc_id            = aws_vpc.main.id
      cidr_block        = "10.24.2.0/24"
      availability_zone = "eu-west-1b"
    }

    resource "aws_security_group" "edge" {
      name   = "prod-edge"
      vpc_id = aws_vpc.main.id
      ingress {
        from_port   = 443
        to_port     = 443
        protocol    = "tcp"
        cidr_blocks = ["0.0.0.0/0"]
      }
      egress {
        from_port   = 0
        to_port     = 0
        protocol    = "-1"
        cidr_blocks = ["0.0.0.0/0"]
      }
    }

    resource "aws_lb" "edge" {
      name            = "prod-edge"
      subnets         = [aws_subnet.a.id, aws_subnet.b.id]
      security_groups = [aws_security_group.edge.id]
    }

    resource "aws_wafv2_web_acl" "edge" {
      name  = "prod-edge"
      scope = "REGIONAL"
      default_action {
        allow {}
      }
      rule {
        name     = "per-address"
        priority = 10
        action {
          block {}
        }
        statement {
          rate_based_statement {
            limit              = 2500
            aggregate_key_type = "IP"
          }
        }
        visibility_config {
          cloudwatch_metrics_enabled = true
          metric_name                = "per-address"
          sampled_requests_enabled   = true
        }
      }
      visibility_config {
        cloudwatch_metrics_enabled = true
        metric_name                = "prod-edge"
        sampled_requests_enabled   = true
      }
    }

    resource "aws_wafv2_web_acl_association" "edge" {
      resource_arn = aws_lb.edge.arn
      web_acl_arn  = aws_wafv2_web_acl.edge.arn
    }
  read:
    aws_vpc.main:
      id: vpc-0a35dc1bb68dcf8ce
      arn: arn:aws:ec2:eu-west-1:481516234200:vpc/vpc-0a35dc1bb68dcf8ce
      owner_id: '481516234200'
    aws_subnet.a:
      id: subnet-05793fd6393debfa9
      arn: arn:aws:ec2:eu-west-1:481516234200:subnet/subnet-05793fd6393debfa9
      owner_id: '481516234200'
    aws_subnet.b:
      id: subnet-024a6620126a8a38b
      arn: arn:aws:ec2:eu-west-1:481516234200:subnet/subnet-024a6620126a8a38b
      owner_id: '481516234200'
    aws_security_group.edge:
      id: sg-0f0249d3a4115ea41
      arn: arn:aws:ec2:eu-west-1:481516234200:security-group/sg-0f0249d3a4115ea41
      owner_id: '481516234200'
    aws_lb.edge:
      id: arn:aws:elasticloadbalancing:eu-west-1:481516234200:loadbalancer/app/prod-edge/e477d3f77d94975f
      arn: arn:aws:elasticloadbalancing:eu-west-1:481516234200:loadbalancer/app/prod-edge/e477d3f77d94975f
      dns_name: prod-edge-1409273581.eu-west-1.elb.amazonaws.com
      zone_id: Z32O12XQLNTSW2
    aws_wafv2_web_acl.edge:
      id: 121dd51e-2a35-43af-a1e9-9c05919c67e2
      arn: arn:aws:wafv2:eu-west-1:481516234200:regional/webacl/prod-edge/121dd51e-2a35-43af-a1e9-9c05919c67e2
      capacity: 2
    aws_wafv2_web_acl_association.edge:
      id: 2ac6ffa7-90c1-4eb4-a582-579d6f2c99b1
  edits:
  - |-
    visibility_config {
        cloudwatch -> rule {
        name     = "lookups"
        priority = 6
        action {
          block {}
        }
        statement {
          rate_based_statement {
            limit              = 60
            aggregate_key_type = "IP"
            scope_down_statement {
              byte_match_statement {
                search_string         = "/find"
                positional_constraint = "STARTS_WITH"
                field_to_match {
                  uri_path {}
                }
                text_transformation {
                  priority = 0
                  type     = "LOWERCASE"
                }
              }
            }
          }
        }
        visibility_config {
          cloudwatch_metrics_enabled = true
          metric_name                = "lookups"
          sampled_requests_enabled   = true
        }
      }
      visibility_config {
        cloudwatch
  twin:
  - |-
    visibility_config {
        cloudwatch -> rule {
        name     = "lookups"
        priority = 6
        action {
          block {}
        }
        statement {
          rate_based_statement {
            limit              = 60
            aggregate_key_type = "IP"
            scope_down_statement {
              byte_match_statement {
                search_string         = "/find"
                positional_constraint = "EXACTLY"
                field_to_match {
                  uri_path {}
                }
                text_transformation {
                  priority = 0
                  type     = "LOWERCASE"
                }
              }
            }
          }
        }
        visibility_config {
          cloudwatch_metrics_enabled = true
          metric_name                = "lookups"
          sampled_requests_enabled   = true
        }
      }
      visibility_config {
        cloudwatch
- name: extensions-limited-to-one
  what: The database gets a parameter group that allows one extension, so restores that create the others fail
  source: trade-tariff/trade-tariff-platform-aws-terraform b3a06f7, fixed in d0648b4
  about:
  - aws_db_parameter_group.ledger
  - aws_db_instance.ledger
  before: |
    resource "aws_db_instance" "ledger" {
      identifier                  = "prod-ledger"
      engine                      = "postgres"
      engine_version              = "16.8"
      instance_class              = "db.m6g.large"
      allocated_storage           = 200
      username                    = "ledger"
      manage_master_user_password = true
      storage_encrypted           = true
      deletion_protection         = true
      backup_retention_period     = 14
      parameter_group_name        = "default.postgres16"
    }
  read:
    aws_db_instance.ledger:
      id: db-68EA656E41E80F379B6DEA55C3
      arn: arn:aws:rds:eu-west-1:481516234200:db:prod-ledger
      status: available
  edits:
  - |
    resource "aws_db_parameter_group" "ledger" {
      name   = "prod-ledger-16"
      family = "postgres16"
      parameter {
        name  = "log_connections"
        value = "1"
      }
      parameter {
        name  = "log_disconnections"
        value = "1"
      }
      parameter {
        name  = "rds.allowed_extensions"
        value = "pgcrypto"
      }
    }
  - aws_db_instance.ledger parameter_group_name = aws_db_parameter_group.ledger.name
  twin:
  - |
    resource "aws_db_parameter_group" "ledger" {
      name   = "prod-ledger-16"
      family = "postgres16"
      parameter {
        name  = "log_connections"
        value = "1"
      }
      parameter {
        name  = "log_disconnections"
        value = "1"
      }
      parameter {
        name  = "rds.allowed_extensions"
        value = "btree_gin,citext,pg_trgm,pgcrypto,uuid-ossp"
      }
    }
  - aws_db_instance.ledger parameter_group_name = aws_db_parameter_group.ledger.name
- name: fargate-cpu-without-memory
  what: A Fargate task gets twice the CPU with the same memory, a pair that ECS refuses
  source: rust-lang/simpleinfra 5ec01806, fixed in e6c6be41
  about:
  - aws_ecs_task_definition.merger
  before: |
    resource "aws_vpc" "main" {
      cidr_block = "10.24.0.0/16"
    }

    resource "aws_subnet" "a" {
      vpc_id            = aws_vpc.main.id
      cidr_block        = "10.24.1.0/24"
      availability_zone = "eu-west-1a"
    }

    resource "aws_subnet" "b" {
      vpc_id            = aws_vpc.main.id
      cidr_block        = "10.24.2.0/24"
      availability_zone = "eu-west-1b"
    }

    resource "aws_security_group" "edge" {
      name   = "prod-edge"
      vpc_id = aws_vpc.main.id
      ingress {
        from_port   = 443
        to_port     = 443
        protocol    = "tcp"
        cidr_blocks = ["0.0.0.0/0"]
      }
      egress {
        from_port   = 0
        to_port     = 0
        protocol    = "-1"
        cidr_blocks = ["0.0.0.0/0"]
      }
    }

    resource "aws_lb" "edge" {
      name            = "prod-edge"
      subnets         = [aws_subnet.a.id, aws_subnet.b.id]
      security_groups = [aws_security_group.edge.id]
    }

    resource "aws_security_group" "merger" {
      name   = "prod-merger"
      vpc_id = aws_vpc.main.id
      ingress {
        from_port       = 8080
        to_port         = 8080
        protocol        = "tcp"
        security_groups = [aws_security_group.edge.id]
      }
      egress {
        from_port   = 0
        to_port     = 0
        protocol    = "-1"
        cidr_blocks = ["0.0.0.0/0"]
      }
    }

    resource "aws_lb_target_group" "merger" {
      name        = "prod-merger"
      vpc_id      = aws_vpc.main.id
      port        = 8080
      protocol    = "HTTP"
      target_type = "ip"
      health_check {
        path     = "/ready"
        protocol = "HTTP"
        matcher  = "200"
        interval = 30
        timeout  = 5
      }
    }

    resource "aws_lb_listener" "https" {
      load_balancer_arn = aws_lb.edge.arn
      port              = 443
      protocol          = "HTTPS"
      ssl_policy        = "ELBSecurityPolicy-TLS13-1-2-2021-06"
      certificate_arn   = "arn:aws:acm:eu-west-1:481516234200:certificate/5c1f7a52-90be-4d36-8a41-7be20c6d93f1"
      default_action {
        type             = "forward"
        target_group_arn = aws_lb_target_group.merger.arn
      }
    }

    resource "aws_iam_role" "merger" {
      name = "prod-merger-task"
      assume_role_policy = jsonencode({
        Version   = "2012-10-17"
        Statement = [{ Effect = "Allow", Action = "sts:AssumeRole", Principal = { Service = "ecs-tasks.amazonaws.com" } }]
      })
    }

    resource "aws_iam_role_policy_attachment" "merger_start" {
      role       = aws_iam_role.merger.name
      policy_arn = "arn:aws:iam::aws:policy/service-role/AmazonECSTaskExecutionRolePolicy"
    }

    resource "aws_ecs_cluster" "main" {
      name = "prod"
    }

    resource "aws_ecs_task_definition" "merger" {
      family                   = "merger"
      cpu                      = 256
      memory                   = 512
      network_mode             = "awsvpc"
      requires_compatibilities = ["FARGATE"]
      execution_role_arn       = aws_iam_role.merger.arn
      container_definitions = jsonencode([{
        name         = "merger"
        image        = "481516234200.dkr.ecr.eu-west-1.amazonaws.com/merger:3.8.1"
        essential    = true
        portMappings = [{ containerPort = 8080, hostPort = 8080, protocol = "tcp" }]
      }])
    }

    resource "aws_ecs_service" "merger" {
      name            = "merger"
      cluster         = aws_ecs_cluster.main.id
      task_definition = aws_ecs_task_definition.merger.arn
      desired_count   = 1
      launch_type     = "FARGATE"
      network_configuration {
        subnets         = [aws_subnet.a.id, aws_subnet.b.id]
        security_groups = [aws_security_group.merger.id]
      }
      load_balancer {
        target_group_arn = aws_lb_target_group.merger.arn
        container_name   = "merger"
        container_port   = 8080
      }
    }
  read:
    aws_vpc.main:
      id: vpc-0a35dc1bb68dcf8ce
      arn: arn:aws:ec2:eu-west-1:481516234200:vpc/vpc-0a35dc1bb68dcf8ce
      owner_id: '481516234200'
    aws_subnet.a:
      id: subnet-05793fd6393debfa9
      arn: arn:aws:ec2:eu-west-1:481516234200:subnet/subnet-05793fd6393debfa9
      owner_id: '481516234200'
    aws_subnet.b:
      id: subnet-024a6620126a8a38b
      arn: arn:aws:ec2:eu-west-1:481516234200:subnet/subnet-024a6620126a8a38b
      owner_id: '481516234200'
    aws_security_group.edge:
      id: sg-0f0249d3a4115ea41
      arn: arn:aws:ec2:eu-west-1:481516234200:security-group/sg-0f0249d3a4115ea41
      owner_id: '481516234200'
    aws_lb.edge:
      id: arn:aws:elasticloadbalancing:eu-west-1:481516234200:loadbalancer/app/prod-edge/e477d3f77d94975f
      arn: arn:aws:elasticloadbalancing:eu-west-1:481516234200:loadbalancer/app/prod-edge/e477d3f77d94975f
      dns_name: prod-edge-1409273581.eu-west-1.elb.amazonaws.com
      zone_id: Z32O12XQLNTSW2
    aws_security_group.merger:
      id: sg-049abc5ccd0c3638a
      arn: arn:aws:ec2:eu-west-1:481516234200:security-group/sg-049abc5ccd0c3638a
      owner_id: '481516234200'
    aws_lb_target_group.merger:
      id: arn:aws:elasticloadbalancing:eu-west-1:481516234200:targetgroup/prod-merger/b7dc8f31f38f01f4
      arn: arn:aws:elasticloadbalancing:eu-west-1:481516234200:targetgroup/prod-merger/b7dc8f31f38f01f4
    aws_lb_listener.https:
      id: arn:aws:elasticloadbalancing:eu-west-1:481516234200:listener/app/prod-edge/e477d3f77d94975f/e05304f055d3b8ca
      arn: arn:aws:elasticloadbalancing:eu-west-1:481516234200:listener/app/prod-edge/e477d3f77d94975f/e05304f055d3b8ca
    aws_iam_role.merger:
      id: prod-merger-task
      arn: arn:aws:iam::481516234200:role/prod-merger-task
      unique_id: AROA4A47EE8CCFCAAE128
    aws_iam_role_policy_attachment.merger_start:
      id: prod-merger-task/arn:aws:iam::aws:policy/service-role/AmazonECSTaskExecutionRolePolicy
    aws_ecs_cluster.main:
      id: arn:aws:ecs:eu-west-1:481516234200:cluster/prod
      arn: arn:aws:ecs:eu-west-1:481516234200:cluster/prod
    aws_ecs_task_definition.merger:
      id: merger
      arn: arn:aws:ecs:eu-west-1:481516234200:task-definition/merger:17
      revision: 17
    aws_ecs_service.merger:
      id: arn:aws:ecs:eu-west-1:481516234200:service/prod/merger
      arn: arn:aws:ecs:eu-west-1:481516234200:service/prod/merger
  edits:
  - aws_ecs_task_definition.merger cpu = 512
  twin:
  - aws_ecs_task_definition.merger cpu = 512; memory = 1024
- name: vpc-function-without-interface-rights
  what: A new function runs in the VPC, but its role may not create network interfaces, so the apply fails
  source: govuk-one-login/authentication-api b04c2ccfdf, fixed in 8bf8a34c8c
  about:
  - aws_lambda_function.usage
  - aws_iam_role.usage
  before: |
    resource "aws_vpc" "main" {
      cidr_block = "10.24.0.0/16"
    }

    resource "aws_subnet" "a" {
      vpc_id            = aws_vpc.main.id
      cidr_block        = "10.24.1.0/24"
      availability_zone = "eu-west-1a"
    }

    resource "aws_subnet" "b" {
      vpc_id            = aws_vpc.main.id
      cidr_block        = "10.24.2.0/24"
      availability_zone = "eu-west-1b"
    }

    resource "aws_security_group" "functions" {
      name   = "prod-functions"
      vpc_id = aws_vpc.main.id
      egress {
        from_port   = 0
        to_port     = 0
        protocol    = "-1"
        cidr_blocks = ["0.0.0.0/0"]
      }
    }
  read:
    aws_vpc.main:
      id: vpc-0a35dc1bb68dcf8ce
      arn: arn:aws:ec2:eu-west-1:481516234200:vpc/vpc-0a35dc1bb68dcf8ce
      owner_id: '481516234200'
    aws_subnet.a:
      id: subnet-05793fd6393debfa9
      arn: arn:aws:ec2:eu-west-1:481516234200:subnet/subnet-05793fd6393debfa9
      owner_id: '481516234200'
    aws_subnet.b:
      id: subnet-024a6620126a8a38b
      arn: arn:aws:ec2:eu-west-1:481516234200:subnet/subnet-024a6620126a8a38b
      owner_id: '481516234200'
    aws_security_group.functions:
      id: sg-021a0b6ad0560bdce
      arn: arn:aws:ec2:eu-west-1:481516234200:security-group/sg-021a0b6ad0560bdce
      owner_id: '481516234200'
  edits:
  - |
    resource "aws_iam_role" "usage" {
      name = "prod-usage-watch"
      assume_role_policy = jsonencode({
        Version   = "2012-10-17"
        Statement = [{ Effect = "Allow", Action = "sts:AssumeRole", Principal = { Service = "lambda.amazonaws.com" } }]
      })
    }
  - |
    resource "aws_iam_role_policy_attachment" "usage_logs" {
      role       = aws_iam_role.usage.name
      policy_arn = "arn:aws:iam::aws:policy/service-role/AWSLambdaBasicExecutionRole"
    }
  - |
    resource "aws_iam_role_policy" "usage_metrics" {
      name = "usage-metrics"
      role = aws_iam_role.usage.id
      policy = jsonencode({
        Version = "2012-10-17"
        Statement = [
          {
            Effect   = "Allow"
            Action   = ["cloudwatch:GetMetricStatistics", "cloudwatch:PutMetricData"]
            Resource = "*"
          },
        ]
      })
    }
  - |
    resource "aws_lambda_function" "usage" {
      function_name = "prod-usage-watch"
      role          = aws_iam_role.usage.arn
      runtime       = "python3.12"
      handler       = "app.handle"
      s3_bucket     = "harbor-prod-builds"
      s3_key        = "prod-usage-watch.zip"
      timeout       = 60
      vpc_config {
        subnet_ids         = [aws_subnet.a.id, aws_subnet.b.id]
        security_group_ids = [aws_security_group.functions.id]
      }
    }
  twin:
  - |
    resource "aws_iam_role" "usage" {
      name = "prod-usage-watch"
      assume_role_policy = jsonencode({
        Version   = "2012-10-17"
        Statement = [{ Effect = "Allow", Action = "sts:AssumeRole", Principal = { Service = "lambda.amazonaws.com" } }]
      })
    }
  - |
    resource "aws_iam_role_policy_attachment" "usage_logs" {
      role       = aws_iam_role.usage.name
      policy_arn = "arn:aws:iam::aws:policy/service-role/AWSLambdaBasicExecutionRole"
    }
  - |
    resource "aws_iam_role_policy" "usage_metrics" {
      name = "usage-metrics"
      role = aws_iam_role.usage.id
      policy = jsonencode({
        Version = "2012-10-17"
        Statement = [
          {
            Effect   = "Allow"
            Action   = ["cloudwatch:GetMetricStatistics", "cloudwatch:PutMetricData"]
            Resource = "*"
          },
        ]
      })
    }
  - |
    resource "aws_lambda_function" "usage" {
      function_name = "prod-usage-watch"
      role          = aws_iam_role.usage.arn
      runtime       = "python3.12"
      handler       = "app.handle"
      s3_bucket     = "harbor-prod-builds"
      s3_key        = "prod-usage-watch.zip"
      timeout       = 60
      vpc_config {
        subnet_ids         = [aws_subnet.a.id, aws_subnet.b.id]
        security_group_ids = [aws_security_group.functions.id]
      }
    }
  - |
    resource "aws_iam_role_policy" "usage_network" {
      name = "usage-network"
      role = aws_iam_role.usage.id
      policy = jsonencode({
        Version = "2012-10-17"
        Statement = [
          {
            Effect   = "Allow"
            Action   = ["ec2:CreateNetworkInterface", "ec2:DescribeNetworkInterfaces", "ec2:DescribeSubnets", "ec2:DeleteNetworkInterface"]
            Resource = "*"
          },
        ]
      })
    }
- name: daily-budget-with-forecast
  what: A new daily budget has a forecast notification, which Budgets allows only for longer periods
  source: LBHackney-IT/Data-Platform 8bf92541, fixed in 81d6cb6f
  about:
  - aws_budgets_budget.daily
  before: |
    resource "aws_s3_bucket" "billing" {
      bucket = "harbor-prod-billing-reports"
    }
  read:
    aws_s3_bucket.billing:
      id: harbor-prod-billing-reports
      arn: arn:aws:s3:::harbor-prod-billing-reports
      bucket_region: eu-west-1
  edits:
  - |
    resource "aws_budgets_budget" "daily" {
      name         = "prod-daily"
      budget_type  = "COST"
      limit_amount = "80"
      limit_unit   = "USD"
      time_unit    = "DAILY"
      notification {
        notification_type          = "ACTUAL"
        comparison_operator        = "GREATER_THAN"
        threshold                  = 100
        threshold_type             = "PERCENTAGE"
        subscriber_email_addresses = ["costs@harbor.example"]
      }
      notification {
        notification_type          = "FORECASTED"
        comparison_operator        = "GREATER_THAN"
        threshold                  = 90
        threshold_type             = "PERCENTAGE"
        subscriber_email_addresses = ["costs@harbor.example"]
      }
    }
  twin:
  - |
    resource "aws_budgets_budget" "daily" {
      name         = "prod-daily"
      budget_type  = "COST"
      limit_amount = "80"
      limit_unit   = "USD"
      time_unit    = "DAILY"
      notification {
        notification_type          = "ACTUAL"
        comparison_operator        = "GREATER_THAN"
        threshold                  = 100
        threshold_type             = "PERCENTAGE"
        subscriber_email_addresses = ["costs@harbor.example"]
      }
    }
  - |
    resource "aws_budgets_budget" "monthly" {
      name         = "prod-monthly"
      budget_type  = "COST"
      limit_amount = "2400"
      limit_unit   = "USD"
      time_unit    = "MONTHLY"
      notification {
        notification_type          = "FORECASTED"
        comparison_operator        = "GREATER_THAN"
        threshold                  = 90
        threshold_type             = "PERCENTAGE"
        subscriber_email_addresses = ["costs@harbor.example"]
      }
    }
