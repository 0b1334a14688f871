# Model-labelled changes that public teams reverted or had to fix, written anew. record.py explains the fields.
# Held out: whoever writes rules must not read this file or its plans.
cases:
- name: permissions-in-trust-policy
  what: A statement that reads parameters is added to the trust policy of a role, where IAM accepts no resources and demands a principal
  source: cds-snc/notification-terraform faa9bcec, fixed in 3ffccda9
  about:
  - aws_iam_role.launch
  before: |
    data "aws_iam_policy_document" "launch_trust" {
      statement {
        actions = ["sts:AssumeRole"]
        principals {
          type        = "Service"
          identifiers = ["ecs-tasks.amazonaws.com"]
        }
      }
    }
    resource "aws_iam_role" "launch" {
      name               = "console-launch"
      assume_role_policy = data.aws_iam_policy_document.launch_trust.json
    }
    resource "aws_iam_role_policy_attachment" "launch" {
      role       = aws_iam_role.launch.name
      policy_arn = "arn:aws:iam::aws:policy/service-role/AmazonECSTaskExecutionRolePolicy"
    }
    resource "aws_ecs_task_definition" "console" {
      family                   = "console"
      requires_compatibilities = ["FARGATE"]
      network_mode             = "awsvpc"
      cpu                      = 512
      memory                   = 1024
      execution_role_arn       = aws_iam_role.launch.arn
      container_definitions = jsonencode([{
        name         = "console"
        image        = "481516234200.dkr.ecr.eu-west-1.amazonaws.com/console:5.2.0"
        essential    = true
        portMappings = [{ containerPort = 8080, hostPort = 8080, protocol = "tcp" }]
        secrets      = [{ name = "DATABASE_URL", valueFrom = "arn:aws:ssm:eu-west-1:481516234200:parameter/console/database-url" }]
      }])
    }
  read:
    aws_iam_role.launch:
      id: console-launch
      arn: arn:aws:iam::481516234200:role/console-launch
    aws_iam_role_policy_attachment.launch:
      id: console-launch/arn:aws:iam::aws:policy/service-role/AmazonECSTaskExecutionRolePolicy
    aws_ecs_task_definition.console:
      id: console
      arn: arn:aws:ecs:eu-west-1:481516234200:task-definition/console:12
      arn_without_revision: arn:aws:ecs:eu-west-1:481516234200:task-definition/console
      revision: 12
  edits:
  - |
    "launch_trust" { -> "launch_trust" {
      statement {
        actions   = ["ssm:GetParameters"]
        resources = ["arn:aws:ssm:eu-west-1:481516234200:parameter/console/database-url"]
      }
  twin:
  - |
    data "aws_iam_policy_document" "parameters" {
      statement {
        actions   = ["ssm:GetParameters"]
        resources = ["arn:aws:ssm:eu-west-1:481516234200:parameter/console/database-url"]
      }
    }
    resource "aws_iam_role_policy" "parameters" {
      name   = "parameters"
      role   = aws_iam_role.launch.id
      policy = data.aws_iam_policy_document.parameters.json
    }
- name: anonymous-address-list-enforced
  what: The managed list of anonymous addresses goes from counting to blocking, which shuts out legitimate clients that call from hosting
    providers
  source: cds-snc/notification-terraform 65e283a2, fixed in 1273707e
  about:
  - aws_wafv2_web_acl.gateway
  before: |
    resource "aws_security_group" "gateway" {
      name        = "gateway-lb"
      description = "Public API"
      vpc_id      = "vpc-0b7d41c9e2a6f3085"
    }
    resource "aws_security_group_rule" "gateway_https" {
      type              = "ingress"
      security_group_id = aws_security_group.gateway.id
      protocol          = "tcp"
      from_port         = 443
      to_port           = 443
      cidr_blocks       = ["0.0.0.0/0"]
    }
    resource "aws_lb" "gateway" {
      name            = "gateway"
      subnets         = ["subnet-03c1a7e95b2d48f60", "subnet-0e84f2b61d7a9c354"]
      security_groups = [aws_security_group.gateway.id]
    }
    resource "aws_wafv2_web_acl" "gateway" {
      name  = "gateway"
      scope = "REGIONAL"
      default_action {
        allow {}
      }
      rule {
        name     = "bad-inputs"
        priority = 1
        override_action {
          none {}
        }
        statement {
          managed_rule_group_statement {
            name        = "AWSManagedRulesKnownBadInputsRuleSet"
            vendor_name = "AWS"
          }
        }
        visibility_config {
          cloudwatch_metrics_enabled = true
          metric_name                = "bad-inputs"
          sampled_requests_enabled   = true
        }
      }
      rule {
        name     = "anonymous"
        priority = 2
        override_action {
          count {}
        }
        statement {
          managed_rule_group_statement {
            name        = "AWSManagedRulesAnonymousIpList"
            vendor_name = "AWS"
          }
        }
        visibility_config {
          cloudwatch_metrics_enabled = true
          metric_name                = "anonymous"
          sampled_requests_enabled   = true
        }
      }
      visibility_config {
        cloudwatch_metrics_enabled = true
        metric_name                = "gateway"
        sampled_requests_enabled   = true
      }
    }
    resource "aws_wafv2_web_acl_association" "gateway" {
      resource_arn = aws_lb.gateway.arn
      web_acl_arn  = aws_wafv2_web_acl.gateway.arn
    }
  read:
    aws_security_group.gateway:
      id: sg-006fbb0b60da26ccd
      arn: arn:aws:ec2:eu-west-1:481516234200:security-group/sg-006fbb0b60da26ccd
    aws_security_group_rule.gateway_https:
      id: sgrule-147262103
    aws_lb.gateway:
      id: arn:aws:elasticloadbalancing:eu-west-1:481516234200:loadbalancer/app/gateway/b11e98ef30677f78
      arn: arn:aws:elasticloadbalancing:eu-west-1:481516234200:loadbalancer/app/gateway/b11e98ef30677f78
    aws_wafv2_web_acl.gateway:
      id: 50e721e4-9c01-4f00-862c-f59f2163542a
      arn: arn:aws:wafv2:eu-west-1:481516234200:regional/webacl/gateway/50e721e4-9c01-4f00-862c-f59f2163542a
    aws_wafv2_web_acl_association.gateway:
      id: gateway-association
  edits:
  - count {} -> none {}
  twin:
  - count {} -> none {}
  - '"AWSManagedRulesAnonymousIpList" -> "AWSManagedRulesAnonymousIpList"; rule_action_override {; name = "HostingProviderIPList"; action_to_use
    {; count {}; }; }'
- name: cluster-endpoint-private-only
  what: The public endpoint of a cluster is turned off, although deployments and operators run kubectl from outside the VPC
  source: cds-snc/notification-terraform 91fcc27a, fixed in a6c08a9a
  about:
  - aws_eks_cluster.apps
  before: |
    data "aws_iam_policy_document" "cluster_trust" {
      statement {
        actions = ["sts:AssumeRole"]
        principals {
          type        = "Service"
          identifiers = ["eks.amazonaws.com"]
        }
      }
    }
    resource "aws_iam_role" "cluster" {
      name               = "apps-cluster"
      assume_role_policy = data.aws_iam_policy_document.cluster_trust.json
    }
    resource "aws_iam_role_policy_attachment" "cluster" {
      role       = aws_iam_role.cluster.name
      policy_arn = "arn:aws:iam::aws:policy/AmazonEKSClusterPolicy"
    }
    resource "aws_security_group" "nodes" {
      name        = "apps-nodes"
      description = "Worker nodes"
      vpc_id      = "vpc-0b7d41c9e2a6f3085"
    }
    resource "aws_eks_cluster" "apps" {
      name                      = "apps"
      role_arn                  = aws_iam_role.cluster.arn
      version                   = "1.33"
      enabled_cluster_log_types = ["api", "audit"]
      vpc_config {
        subnet_ids         = ["subnet-03c1a7e95b2d48f60", "subnet-0e84f2b61d7a9c354"]
        security_group_ids = [aws_security_group.nodes.id]
      }
    }
  read:
    aws_iam_role.cluster:
      id: apps-cluster
      arn: arn:aws:iam::481516234200:role/apps-cluster
    aws_iam_role_policy_attachment.cluster:
      id: apps-cluster/arn:aws:iam::aws:policy/AmazonEKSClusterPolicy
    aws_security_group.nodes:
      id: sg-0efe6fb335df0c02c
      arn: arn:aws:ec2:eu-west-1:481516234200:security-group/sg-0efe6fb335df0c02c
    aws_eks_cluster.apps:
      id: apps
      arn: arn:aws:eks:eu-west-1:481516234200:cluster/apps
      status: ACTIVE
  edits:
  - vpc_config { -> vpc_config {; endpoint_private_access = true; endpoint_public_access = false
  twin:
  - vpc_config { -> vpc_config {; endpoint_private_access = true
- name: group-description-reworded
  what: A new description replaces a security group that load balancers of the cluster's controller still use, so it cannot be deleted
  source: alphagov/govuk-infrastructure 86db20c8, fixed in cdd4fc1e
  about:
  - aws_security_group.origin
  before: |
    resource "aws_security_group" "origin" {
      name        = "origin-ingress"
      description = "Load balancers of the origin and of the login pages"
      vpc_id      = "vpc-0b7d41c9e2a6f3085"
      tags        = { Name = "origin-ingress" }
    }
    resource "aws_security_group_rule" "origin_nat" {
      type              = "ingress"
      security_group_id = aws_security_group.origin.id
      protocol          = "tcp"
      from_port         = 443
      to_port           = 443
      cidr_blocks       = ["198.51.100.14/32", "198.51.100.77/32"]
    }
    resource "aws_security_group_rule" "origin_cdn" {
      type              = "ingress"
      security_group_id = aws_security_group.origin.id
      protocol          = "tcp"
      from_port         = 443
      to_port           = 443
      prefix_list_ids   = ["pl-4fa04526"]
    }
  read:
    aws_security_group.origin:
      id: sg-03b099f8d54eadef8
      arn: arn:aws:ec2:eu-west-1:481516234200:security-group/sg-03b099f8d54eadef8
    aws_security_group_rule.origin_nat:
      id: sgrule-141563902
    aws_security_group_rule.origin_cdn:
      id: sgrule-185918713
  edits:
  - aws_security_group.origin description = "Load balancers of the origin"
  twin:
  - aws_security_group.origin tags = { Name = "origin-ingress", Purpose = "Load balancers of the origin" }
- name: new-table-not-in-task-policy
  what: A service is given the name of a new table, but the policy of its task role lists only the older table
  source: ministryofjustice/opg-use-an-lpa 910e7100f, fixed in 0e254e14c
  about:
  - aws_dynamodb_table.vouchers
  - aws_ecs_task_definition.backend
  - aws_iam_role_policy.tables
  - aws_ecs_service.backend
  before: |
    data "aws_iam_policy_document" "backend_trust" {
      statement {
        actions = ["sts:AssumeRole"]
        principals {
          type        = "Service"
          identifiers = ["ecs-tasks.amazonaws.com"]
        }
      }
    }
    resource "aws_iam_role" "backend" {
      name               = "backend-task"
      assume_role_policy = data.aws_iam_policy_document.backend_trust.json
    }
    data "aws_iam_policy_document" "tables" {
      statement {
        actions = ["dynamodb:*"]
        resources = [
          "arn:aws:dynamodb:eu-west-1:481516234200:table/live-members",
          "arn:aws:dynamodb:eu-west-1:481516234200:table/live-members/index/*",
        ]
      }
    }
    resource "aws_iam_role_policy" "tables" {
      name   = "tables"
      role   = aws_iam_role.backend.id
      policy = data.aws_iam_policy_document.tables.json
    }
    resource "aws_ecs_task_definition" "backend" {
      family                   = "backend"
      requires_compatibilities = ["FARGATE"]
      network_mode             = "awsvpc"
      cpu                      = 512
      memory                   = 1024
      task_role_arn            = aws_iam_role.backend.arn
      container_definitions = jsonencode([{
        name         = "backend"
        image        = "481516234200.dkr.ecr.eu-west-1.amazonaws.com/backend:5.2.0"
        essential    = true
        portMappings = [{ containerPort = 8080, hostPort = 8080, protocol = "tcp" }]
        environment  = [{ name = "MEMBERS_TABLE", value = "live-members" }]
      }])
    }
    resource "aws_ecs_service" "backend" {
      name            = "backend"
      cluster         = "arn:aws:ecs:eu-west-1:481516234200:cluster/live"
      task_definition = aws_ecs_task_definition.backend.arn
      launch_type     = "FARGATE"
      desired_count   = 2
      network_configuration {
        subnets         = ["subnet-03c1a7e95b2d48f60", "subnet-0e84f2b61d7a9c354"]
        security_groups = ["sg-05e1c7a39b8d2f640"]
      }
    }
  read:
    aws_iam_role.backend:
      id: backend-task
      arn: arn:aws:iam::481516234200:role/backend-task
    aws_iam_role_policy.tables:
      id: backend-task:tables
    aws_ecs_task_definition.backend:
      id: backend
      arn: arn:aws:ecs:eu-west-1:481516234200:task-definition/backend:12
      arn_without_revision: arn:aws:ecs:eu-west-1:481516234200:task-definition/backend
      revision: 12
    aws_ecs_service.backend:
      id: arn:aws:ecs:eu-west-1:481516234200:service/live/backend
      arn: arn:aws:ecs:eu-west-1:481516234200:service/live/backend
  edits:
  - |
    resource "aws_dynamodb_table" "vouchers" {
      name         = "live-vouchers"
      billing_mode = "PAY_PER_REQUEST"
      hash_key     = "Id"
      attribute {
        name = "Id"
        type = "S"
      }
      point_in_time_recovery {
        enabled = true
      }
    }
  - '"live-members" }] -> "live-members" }, { name = "VOUCHERS_TABLE", value = aws_dynamodb_table.vouchers.name }]'
  twin:
  - |
    resource "aws_dynamodb_table" "vouchers" {
      name         = "live-vouchers"
      billing_mode = "PAY_PER_REQUEST"
      hash_key     = "Id"
      attribute {
        name = "Id"
        type = "S"
      }
      point_in_time_recovery {
        enabled = true
      }
    }
  - '"live-members" }] -> "live-members" }, { name = "VOUCHERS_TABLE", value = aws_dynamodb_table.vouchers.name }]'
  - resources = [ -> resources = [; aws_dynamodb_table.vouchers.arn,; "${aws_dynamodb_table.vouchers.arn}/index/*",
- name: bucket-policy-misspells-bucket
  what: The policy of a trail's bucket spells the bucket with underscores where its name has hyphens, so S3 refuses the policy
  source: ministryofjustice/opg-lpa f2f4c76c11, fixed in 3745d84659
  about:
  - aws_s3_bucket_policy.trail
  - aws_cloudtrail.objects
  before: |
    resource "aws_s3_bucket" "documents" {
      bucket = "parcels-documents"
    }
  read:
    aws_s3_bucket.documents:
      id: parcels-documents
      arn: arn:aws:s3:::parcels-documents
  edits:
  - |
    resource "aws_s3_bucket" "trail" {
      bucket = "parcels-object-trail"
    }
    data "aws_iam_policy_document" "trail" {
      statement {
        actions   = ["s3:GetBucketAcl"]
        resources = ["arn:aws:s3:::parcels_object_trail"]
        principals {
          type        = "Service"
          identifiers = ["cloudtrail.amazonaws.com"]
        }
      }
      statement {
        actions   = ["s3:PutObject"]
        resources = ["arn:aws:s3:::parcels_object_trail/events/AWSLogs/481516234200/*"]
        principals {
          type        = "Service"
          identifiers = ["cloudtrail.amazonaws.com"]
        }
        condition {
          test     = "StringEquals"
          variable = "s3:x-amz-acl"
          values   = ["bucket-owner-full-control"]
        }
      }
    }
    resource "aws_s3_bucket_policy" "trail" {
      bucket = aws_s3_bucket.trail.id
      policy = data.aws_iam_policy_document.trail.json
    }
    resource "aws_cloudtrail" "objects" {
      name           = "parcels_object_trail"
      s3_bucket_name = aws_s3_bucket.trail.id
      s3_key_prefix  = "events"
      depends_on     = [aws_s3_bucket_policy.trail]
    }
  twin:
  - |
    resource "aws_s3_bucket" "trail" {
      bucket = "parcels-object-trail"
    }
    data "aws_iam_policy_document" "trail" {
      statement {
        actions   = ["s3:GetBucketAcl"]
        resources = ["arn:aws:s3:::parcels-object-trail"]
        principals {
          type        = "Service"
          identifiers = ["cloudtrail.amazonaws.com"]
        }
      }
      statement {
        actions   = ["s3:PutObject"]
        resources = ["arn:aws:s3:::parcels-object-trail/events/AWSLogs/481516234200/*"]
        principals {
          type        = "Service"
          identifiers = ["cloudtrail.amazonaws.com"]
        }
        condition {
          test     = "StringEquals"
          variable = "s3:x-amz-acl"
          values   = ["bucket-owner-full-control"]
        }
      }
    }
    resource "aws_s3_bucket_policy" "trail" {
      bucket = aws_s3_bucket.trail.id
      policy = data.aws_iam_policy_document.trail.json
    }
    resource "aws_cloudtrail" "objects" {
      name           = "parcels_object_trail"
      s3_bucket_name = aws_s3_bucket.trail.id
      s3_key_prefix  = "events"
      depends_on     = [aws_s3_bucket_policy.trail]
    }
- name: function-and-log-group-differ
  what: The name of a function and that of its log group order their parts differently, and the role may write only to that group, so nothing
    is logged
  source: ministryofjustice/opg-use-an-lpa bfd2108b5, fixed in f2c0d164f
  about:
  - aws_lambda_function.tally
  - aws_cloudwatch_log_group.tally
  - aws_iam_role_policy.tally
  before: |
    resource "aws_s3_bucket" "figures" {
      bucket = "parcels-figures"
    }
  read:
    aws_s3_bucket.figures:
      id: parcels-figures
      arn: arn:aws:s3:::parcels-figures
  edits:
  - |
    resource "aws_cloudwatch_log_group" "tally" {
      name              = "/aws/lambda/live-tally"
      retention_in_days = 90
    }
    data "aws_iam_policy_document" "tally_trust" {
      statement {
        actions = ["sts:AssumeRole"]
        principals {
          type        = "Service"
          identifiers = ["lambda.amazonaws.com"]
        }
      }
    }
    resource "aws_iam_role" "tally" {
      name               = "tally-live"
      assume_role_policy = data.aws_iam_policy_document.tally_trust.json
    }
    data "aws_iam_policy_document" "tally" {
      statement {
        actions   = ["logs:CreateLogStream", "logs:PutLogEvents"]
        resources = ["arn:aws:logs:eu-west-1:481516234200:log-group:${aws_cloudwatch_log_group.tally.name}:*"]
      }
      statement {
        actions   = ["s3:PutObject"]
        resources = ["${aws_s3_bucket.figures.arn}/*"]
      }
    }
    resource "aws_iam_role_policy" "tally" {
      name   = "tally"
      role   = aws_iam_role.tally.id
      policy = data.aws_iam_policy_document.tally.json
    }
    resource "aws_lambda_function" "tally" {
      function_name = "tally-live"
      role          = aws_iam_role.tally.arn
      package_type  = "Image"
      image_uri     = "481516234200.dkr.ecr.eu-west-1.amazonaws.com/tally:2.4.1"
      timeout       = 60
      memory_size   = 1024
      depends_on    = [aws_cloudwatch_log_group.tally]
    }
  twin:
  - |
    resource "aws_cloudwatch_log_group" "tally" {
      name              = "/aws/lambda/live-tally"
      retention_in_days = 90
    }
    data "aws_iam_policy_document" "tally_trust" {
      statement {
        actions = ["sts:AssumeRole"]
        principals {
          type        = "Service"
          identifiers = ["lambda.amazonaws.com"]
        }
      }
    }
    resource "aws_iam_role" "tally" {
      name               = "tally-live"
      assume_role_policy = data.aws_iam_policy_document.tally_trust.json
    }
    data "aws_iam_policy_document" "tally" {
      statement {
        actions   = ["logs:CreateLogStream", "logs:PutLogEvents"]
        resources = ["arn:aws:logs:eu-west-1:481516234200:log-group:${aws_cloudwatch_log_group.tally.name}:*"]
      }
      statement {
        actions   = ["s3:PutObject"]
        resources = ["${aws_s3_bucket.figures.arn}/*"]
      }
    }
    resource "aws_iam_role_policy" "tally" {
      name   = "tally"
      role   = aws_iam_role.tally.id
      policy = data.aws_iam_policy_document.tally.json
    }
    resource "aws_lambda_function" "tally" {
      function_name = "live-tally"
      role          = aws_iam_role.tally.arn
      package_type  = "Image"
      image_uri     = "481516234200.dkr.ecr.eu-west-1.amazonaws.com/tally:2.4.1"
      timeout       = 60
      memory_size   = 1024
      depends_on    = [aws_cloudwatch_log_group.tally]
    }
- name: certificate-name-too-long
  what: The first domain name of a new certificate is longer than the 64 characters that ACM allows
  source: ministryofjustice/opg-use-an-lpa 8aed4913a, fixed in 7c28eda5e
  about:
  - aws_acm_certificate.stub
  before: |
    resource "aws_route53_zone" "agency" {
      name = "agency.services.ministry.example"
    }
  read:
    aws_route53_zone.agency:
      id: Z0D9DD6621E664A8EF9B
      zone_id: Z0D9DD6621E664A8EF9B
      arn: arn:aws:route53:::hostedzone/Z0D9DD6621E664A8EF9B
  edits:
  - |
    resource "aws_acm_certificate" "stub" {
      domain_name       = "*.sign-in-stub.permitsandregistrations.agency.services.ministry.example"
      validation_method = "DNS"
    }
  twin:
  - |
    resource "aws_acm_certificate" "stub" {
      domain_name       = "*.stub.permitsandregistrations.agency.services.ministry.example"
      validation_method = "DNS"
    }
- name: trust-names-other-service-account
  what: A new role for pods trusts a service account named after the application, while the chart creates one with another name
  source: alphagov/govuk-infrastructure d8f3d55f, fixed in c5e792ba
  about:
  - aws_iam_role.tracker
  before: |
    data "aws_iam_policy_document" "viewer_trust" {
      statement {
        actions = ["sts:AssumeRole"]
        principals {
          type        = "AWS"
          identifiers = ["arn:aws:iam::481516234200:root"]
        }
      }
    }
    resource "aws_iam_role" "viewer" {
      name               = "tracker-view"
      assume_role_policy = data.aws_iam_policy_document.viewer_trust.json
    }
    data "aws_iam_policy_document" "viewer" {
      statement {
        actions   = ["eks:DescribeCluster"]
        resources = ["arn:aws:eks:eu-west-1:481516234200:cluster/apps"]
      }
    }
    resource "aws_iam_role_policy" "viewer" {
      name   = "viewer"
      role   = aws_iam_role.viewer.id
      policy = data.aws_iam_policy_document.viewer.json
    }
  read:
    aws_iam_role.viewer:
      id: tracker-view
      arn: arn:aws:iam::481516234200:role/tracker-view
    aws_iam_role_policy.viewer:
      id: tracker-view:viewer
  edits:
  - |
    data "aws_iam_policy_document" "tracker_trust" {
      statement {
        actions = ["sts:AssumeRoleWithWebIdentity"]
        principals {
          type        = "Federated"
          identifiers = ["arn:aws:iam::481516234200:oidc-provider/oidc.eks.eu-west-1.amazonaws.com/id/65C74C15A686187BB6BBF9958F494FC6"]
        }
        condition {
          test     = "StringEquals"
          variable = "oidc.eks.eu-west-1.amazonaws.com/id/65C74C15A686187BB6BBF9958F494FC6:sub"
          values   = ["system:serviceaccount:tools:tracker"]
        }
        condition {
          test     = "StringEquals"
          variable = "oidc.eks.eu-west-1.amazonaws.com/id/65C74C15A686187BB6BBF9958F494FC6:aud"
          values   = ["sts.amazonaws.com"]
        }
      }
    }
    resource "aws_iam_role" "tracker" {
      name               = "tracker-hop"
      assume_role_policy = data.aws_iam_policy_document.tracker_trust.json
    }
    data "aws_iam_policy_document" "tracker" {
      statement {
        actions   = ["sts:AssumeRole"]
        resources = [aws_iam_role.viewer.arn]
      }
    }
    resource "aws_iam_role_policy" "tracker" {
      name   = "tracker"
      role   = aws_iam_role.tracker.id
      policy = data.aws_iam_policy_document.tracker.json
    }
  twin:
  - |
    data "aws_iam_policy_document" "tracker_trust" {
      statement {
        actions = ["sts:AssumeRoleWithWebIdentity"]
        principals {
          type        = "Federated"
          identifiers = ["arn:aws:iam::481516234200:oidc-provider/oidc.eks.eu-west-1.amazonaws.com/id/65C74C15A686187BB6BBF9958F494FC6"]
        }
        condition {
          test     = "StringEquals"
          variable = "oidc.eks.eu-west-1.amazonaws.com/id/65C74C15A686187BB6BBF9958F494FC6:sub"
          values   = ["system:serviceaccount:tools:tracker-hop"]
        }
        condition {
          test     = "StringEquals"
          variable = "oidc.eks.eu-west-1.amazonaws.com/id/65C74C15A686187BB6BBF9958F494FC6:aud"
          values   = ["sts.amazonaws.com"]
        }
      }
    }
    resource "aws_iam_role" "tracker" {
      name               = "tracker-hop"
      assume_role_policy = data.aws_iam_policy_document.tracker_trust.json
    }
    data "aws_iam_policy_document" "tracker" {
      statement {
        actions   = ["sts:AssumeRole"]
        resources = [aws_iam_role.viewer.arn]
      }
    }
    resource "aws_iam_role_policy" "tracker" {
      name   = "tracker"
      role   = aws_iam_role.tracker.id
      policy = data.aws_iam_policy_document.tracker.json
    }
- name: bucket-tag-with-parentheses
  what: The value of a bucket's tag has parentheses, which S3 refuses in tags
  source: alphagov/govuk-infrastructure 190d6cfc, fixed in cd4e1e5b
  about:
  - aws_s3_bucket.sheets
  before: |
    resource "aws_s3_bucket" "sheets" {
      bucket = "parcels-helpdesk-sheets"
    }
  read:
    aws_s3_bucket.sheets:
      id: parcels-helpdesk-sheets
      arn: arn:aws:s3:::parcels-helpdesk-sheets
  edits:
  - aws_s3_bucket.sheets tags = { Team = "Helpdesk", Name = "Spreadsheets of the helpdesk (ticket search)" }
  twin:
  - aws_s3_bucket.sheets tags = { Team = "Helpdesk", Name = "Spreadsheets of the helpdesk" }
- name: build-parameter-not-granted
  what: A build reads one more value from Parameter Store, which its role's list of parameters lacks, so builds fail
  source: rust-lang/simpleinfra 88f79239, fixed in 42b61c49
  about:
  - aws_codebuild_project.shipper
  - aws_iam_role_policy.shipper
  before: |
    resource "aws_iam_role" "shipper" {
      name = "prod-shipper"
      assume_role_policy = jsonencode({
        Version   = "2012-10-17"
        Statement = [{ Effect = "Allow", Action = "sts:AssumeRole", Principal = { Service = "codebuild.amazonaws.com" } }]
      })
    }

    resource "aws_iam_role_policy" "shipper" {
      name = "shipper"
      role = aws_iam_role.shipper.id
      policy = jsonencode({
        Version = "2012-10-17"
        Statement = [
          {
            Effect = "Allow"
            Action = ["ssm:GetParameters"]
            Resource = [
              "arn:aws:ssm:eu-west-1:481516234200:parameter/prod/shipper/cdn-token",
            ]
          },
          {
            Effect   = "Allow"
            Action   = ["logs:CreateLogStream", "logs:PutLogEvents"]
            Resource = "arn:aws:logs:eu-west-1:481516234200:log-group:/aws/codebuild/prod-shipper:*"
          },
        ]
      })
    }

    resource "aws_codebuild_project" "shipper" {
      name         = "prod-shipper"
      service_role = aws_iam_role.shipper.arn
      artifacts {
        type = "NO_ARTIFACTS"
      }
      source {
        type      = "NO_SOURCE"
        buildspec = jsonencode({ version = "0.2", phases = { build = { commands = ["ship"] } } })
      }
      environment {
        compute_type = "BUILD_GENERAL1_SMALL"
        type         = "LINUX_CONTAINER"
        image        = "aws/codebuild/standard:7.0"
        environment_variable {
          name  = "CDN_TOKEN"
          value = "/prod/shipper/cdn-token"
          type  = "PARAMETER_STORE"
        }
        environment_variable {
          name  = "CDN_HOST"
          value = "files.harbor.example"
        }
      }
    }
  read:
    aws_iam_role.shipper:
      id: prod-shipper
      arn: arn:aws:iam::481516234200:role/prod-shipper
      unique_id: AROABACA49B5BC0A71B4F
    aws_iam_role_policy.shipper:
      id: prod-shipper:shipper
    aws_codebuild_project.shipper:
      id: arn:aws:codebuild:eu-west-1:481516234200:project/prod-shipper
      arn: arn:aws:codebuild:eu-west-1:481516234200:project/prod-shipper
  edits:
  - |-
    name  = "CDN_HOST"
          value = "files.harbor.example" -> name = "CDN_SERVICE"; value = "/prod/shipper/cdn-service"; type = "PARAMETER_STORE"
  twin:
  - |-
    name  = "CDN_HOST"
          value = "files.harbor.example" -> name = "CDN_SERVICE"; value = "/prod/shipper/cdn-service"; type = "PARAMETER_STORE"
  - shipper/cdn-token", -> shipper/cdn-token",; "arn:aws:ssm:eu-west-1:481516234200:parameter/prod/shipper/cdn-service",
- name: ip-set-description-characters
  what: The description of a new IP set has a long dash and parentheses, which WAF refuses during the apply
  source: trade-tariff/trade-tariff-platform-aws-terraform d16abec, fixed in de276ec
  about:
  - aws_wafv2_ip_set.partner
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
  - |
    resource "aws_wafv2_ip_set" "partner" {
      name               = "prod-partner-crawler"
      description        = "Partner crawler — temporary (OPS-418)"
      scope              = "REGIONAL"
      ip_address_version = "IPV4"
      addresses          = ["198.51.100.61/32"]
    }
  - |-
    visibility_config {
        cloudwatch -> rule {
        name     = "partner"
        priority = 5
        action {
          allow {}
        }
        statement {
          ip_set_reference_statement {
            arn = aws_wafv2_ip_set.partner.arn
          }
        }
        visibility_config {
          cloudwatch_metrics_enabled = true
          metric_name                = "partner"
          sampled_requests_enabled   = true
        }
      }
      visibility_config {
        cloudwatch
  twin:
  - |
    resource "aws_wafv2_ip_set" "partner" {
      name               = "prod-partner-crawler"
      description        = "Partner crawler, temporary, OPS-418"
      scope              = "REGIONAL"
      ip_address_version = "IPV4"
      addresses          = ["198.51.100.61/32"]
    }
  - |-
    visibility_config {
        cloudwatch -> rule {
        name     = "partner"
        priority = 5
        action {
          allow {}
        }
        statement {
          ip_set_reference_statement {
            arn = aws_wafv2_ip_set.partner.arn
          }
        }
        visibility_config {
          cloudwatch_metrics_enabled = true
          metric_name                = "partner"
          sampled_requests_enabled   = true
        }
      }
      visibility_config {
        cloudwatch
- name: app-cookie-without-name
  what: A target group changes to stickiness by application cookie without naming a cookie
  source: LBHackney-IT/Data-Platform af102162, fixed in 375fc68d
  about:
  - aws_lb_target_group.reports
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

    resource "aws_lb_target_group" "reports" {
      name        = "prod-reports"
      vpc_id      = aws_vpc.main.id
      port        = 443
      protocol    = "HTTPS"
      target_type = "instance"
      health_check {
        path     = "/ready"
        protocol = "HTTPS"
        matcher  = "200"
        interval = 30
        timeout  = 5
      }
      stickiness {
        type = "lb_cookie"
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
        target_group_arn = aws_lb_target_group.reports.arn
      }
    }

    resource "aws_lb_target_group_attachment" "reports" {
      target_group_arn = aws_lb_target_group.reports.arn
      target_id        = "i-04b7e19c52d8a3f60"
      port             = 443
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
    aws_lb_target_group.reports:
      id: arn:aws:elasticloadbalancing:eu-west-1:481516234200:targetgroup/prod-reports/ba898069467dde58
      arn: arn:aws:elasticloadbalancing:eu-west-1:481516234200:targetgroup/prod-reports/ba898069467dde58
    aws_lb_listener.https:
      id: arn:aws:elasticloadbalancing:eu-west-1:481516234200:listener/app/prod-edge/e477d3f77d94975f/e05304f055d3b8ca
      arn: arn:aws:elasticloadbalancing:eu-west-1:481516234200:listener/app/prod-edge/e477d3f77d94975f/e05304f055d3b8ca
    aws_lb_target_group_attachment.reports:
      id: arn:aws:elasticloadbalancing:eu-west-1:481516234200:targetgroup/prod-reports/ba898069467dde58-20250311091244
  edits:
  - '"lb_cookie" -> "app_cookie"'
  twin:
  - '"lb_cookie" -> "app_cookie"; cookie_name = "reports-session"'
- name: identity-policy-with-principal
  what: A new managed policy for a function's role names a principal, which IAM refuses in an identity policy
  source: govuk-one-login/authentication-api a61d5881de, fixed in a1d861ebba
  about:
  - aws_iam_policy.send_audit
  before: |
    resource "aws_sqs_queue" "audit" {
      name = "prod-audit"
    }

    resource "aws_iam_role" "profile" {
      name = "prod-profile"
      assume_role_policy = jsonencode({
        Version   = "2012-10-17"
        Statement = [{ Effect = "Allow", Action = "sts:AssumeRole", Principal = { Service = "lambda.amazonaws.com" } }]
      })
    }

    resource "aws_iam_role_policy_attachment" "profile_logs" {
      role       = aws_iam_role.profile.name
      policy_arn = "arn:aws:iam::aws:policy/service-role/AWSLambdaBasicExecutionRole"
    }

    resource "aws_lambda_function" "profile" {
      function_name = "prod-profile"
      role          = aws_iam_role.profile.arn
      runtime       = "python3.12"
      handler       = "app.handle"
      s3_bucket     = "harbor-prod-builds"
      s3_key        = "prod-profile.zip"
      timeout       = 30
    }
  read:
    aws_sqs_queue.audit:
      id: https://sqs.eu-west-1.amazonaws.com/481516234200/prod-audit
      url: https://sqs.eu-west-1.amazonaws.com/481516234200/prod-audit
      arn: arn:aws:sqs:eu-west-1:481516234200:prod-audit
    aws_iam_role.profile:
      id: prod-profile
      arn: arn:aws:iam::481516234200:role/prod-profile
      unique_id: AROA8EC0F0FA42CA786C0
    aws_iam_role_policy_attachment.profile_logs:
      id: prod-profile/arn:aws:iam::aws:policy/service-role/AWSLambdaBasicExecutionRole
    aws_lambda_function.profile:
      id: prod-profile
      arn: arn:aws:lambda:eu-west-1:481516234200:function:prod-profile
      version: $LATEST
      architectures:
      - x86_64
  edits:
  - |
    resource "aws_iam_policy" "send_audit" {
      name = "prod-profile-send-audit"
      policy = jsonencode({
        Version = "2012-10-17"
        Statement = [
          {
            Effect    = "Allow"
            Principal = { AWS = [aws_iam_role.profile.arn] }
            Action    = ["sqs:SendMessage"]
            Resource  = [aws_sqs_queue.audit.arn]
          },
        ]
      })
    }
  - |
    resource "aws_iam_role_policy_attachment" "send_audit" {
      role       = aws_iam_role.profile.name
      policy_arn = aws_iam_policy.send_audit.arn
    }
  twin:
  - |
    resource "aws_iam_policy" "send_audit" {
      name = "prod-profile-send-audit"
      policy = jsonencode({
        Version = "2012-10-17"
        Statement = [
          {
            Effect   = "Allow"
            Action   = ["sqs:SendMessage"]
            Resource = [aws_sqs_queue.audit.arn]
          },
        ]
      })
    }
  - |
    resource "aws_iam_role_policy_attachment" "send_audit" {
      role       = aws_iam_role.profile.name
      policy_arn = aws_iam_policy.send_audit.arn
    }
- name: origin-timeout-over-quota
  what: The origin's read timeout is raised to 160 seconds, over the account's quota of 120, and CloudFront refuses it
  source: trade-tariff/trade-tariff-platform-aws-terraform 1a1406e, fixed in 731036a
  about:
  - aws_cloudfront_distribution.www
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
      idle_timeout    = 120
    }

    resource "aws_cloudfront_distribution" "www" {
      enabled      = true
      http_version = "http2"
      aliases      = ["www.harbor.example"]
      origin {
        origin_id   = "app"
        domain_name = "origin.harbor.example"
        custom_origin_config {
          http_port              = 80
          https_port             = 443
          origin_protocol_policy = "https-only"
          origin_ssl_protocols   = ["TLSv1.2"]
          origin_read_timeout    = 100
        }
      }
      default_cache_behavior {
        target_origin_id       = "app"
        allowed_methods        = ["GET", "HEAD"]
        cached_methods         = ["GET", "HEAD"]
        viewer_protocol_policy = "redirect-to-https"
        min_ttl                = 0
        default_ttl            = 0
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
    aws_cloudfront_distribution.www:
      id: EAF74AE57466F6
      arn: arn:aws:cloudfront::481516234200:distribution/EAF74AE57466F6
      domain_name: daf74ae57466f6.cloudfront.net
      hosted_zone_id: Z2FDTNDATAQYW2
      status: Deployed
  edits:
  - |
    = 100
     -> = 160
  twin:
  - |
    = 100
     -> = 120
- name: log-prefix-not-allowed
  what: A parameter group sets a free-form log_line_prefix, where RDS accepts only two fixed values
  source: trade-tariff/trade-tariff-platform-aws-terraform 1d802d7, fixed in 15edee3
  about:
  - aws_db_parameter_group.ledger
  before: |
    resource "aws_db_parameter_group" "ledger" {
      name   = "prod-ledger-16"
      family = "postgres16"
      parameter {
        name  = "log_connections"
        value = "1"
      }
    }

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
      parameter_group_name        = aws_db_parameter_group.ledger.name
    }
  read:
    aws_db_parameter_group.ledger:
      id: prod-ledger-16
      arn: arn:aws:rds:eu-west-1:481516234200:pg:prod-ledger-16
    aws_db_instance.ledger:
      id: db-68EA656E41E80F379B6DEA55C3
      arn: arn:aws:rds:eu-west-1:481516234200:db:prod-ledger
      status: available
  edits:
  - |-
    parameter {
        name  = "log_connections" -> parameter {
        name  = "log_line_prefix"
        value = "%m pid=%p user=%u db=%d from=%r "
      }
      parameter {
        name  = "log_statement"
        value = "ddl"
      }
      parameter {
        name  = "log_connections"
  twin:
  - |-
    parameter {
        name  = "log_connections" -> parameter {
        name  = "log_line_prefix"
        value = "%m:%r:%u@%d:[%p]:%l:%e:%s:%v:%x:%c:%q%a:"
      }
      parameter {
        name  = "log_statement"
        value = "ddl"
      }
      parameter {
        name  = "log_connections"
- name: health-check-https-on-http-port
  what: The health check changes to HTTPS on the traffic port of targets that speak plain HTTP
  source: trade-tariff/trade-tariff-platform-aws-terraform a9497ff, fixed in c34b020
  about:
  - aws_lb_target_group.store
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

    resource "aws_security_group" "store" {
      name   = "prod-store"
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

    resource "aws_lb_target_group" "store" {
      name        = "prod-store"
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
        target_group_arn = aws_lb_target_group.store.arn
      }
    }

    resource "aws_iam_role" "store" {
      name = "prod-store-task"
      assume_role_policy = jsonencode({
        Version   = "2012-10-17"
        Statement = [{ Effect = "Allow", Action = "sts:AssumeRole", Principal = { Service = "ecs-tasks.amazonaws.com" } }]
      })
    }

    resource "aws_iam_role_policy_attachment" "store_start" {
      role       = aws_iam_role.store.name
      policy_arn = "arn:aws:iam::aws:policy/service-role/AmazonECSTaskExecutionRolePolicy"
    }

    resource "aws_ecs_cluster" "main" {
      name = "prod"
    }

    resource "aws_ecs_task_definition" "store" {
      family                   = "store"
      cpu                      = 256
      memory                   = 512
      network_mode             = "awsvpc"
      requires_compatibilities = ["FARGATE"]
      execution_role_arn       = aws_iam_role.store.arn
      container_definitions = jsonencode([{
        name         = "store"
        image        = "481516234200.dkr.ecr.eu-west-1.amazonaws.com/store:3.8.1"
        essential    = true
        portMappings = [{ containerPort = 8080, hostPort = 8080, protocol = "tcp" }]
      }])
    }

    resource "aws_ecs_service" "store" {
      name            = "store"
      cluster         = aws_ecs_cluster.main.id
      task_definition = aws_ecs_task_definition.store.arn
      desired_count   = 1
      launch_type     = "FARGATE"
      network_configuration {
        subnets         = [aws_subnet.a.id, aws_subnet.b.id]
        security_groups = [aws_security_group.store.id]
      }
      load_balancer {
        target_group_arn = aws_lb_target_group.store.arn
        container_name   = "store"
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
    aws_security_group.store:
      id: sg-0dbbf94dc55a5e361
      arn: arn:aws:ec2:eu-west-1:481516234200:security-group/sg-0dbbf94dc55a5e361
      owner_id: '481516234200'
    aws_lb_target_group.store:
      id: arn:aws:elasticloadbalancing:eu-west-1:481516234200:targetgroup/prod-store/8caa5a62f8fc7c2a
      arn: arn:aws:elasticloadbalancing:eu-west-1:481516234200:targetgroup/prod-store/8caa5a62f8fc7c2a
    aws_lb_listener.https:
      id: arn:aws:elasticloadbalancing:eu-west-1:481516234200:listener/app/prod-edge/e477d3f77d94975f/e05304f055d3b8ca
      arn: arn:aws:elasticloadbalancing:eu-west-1:481516234200:listener/app/prod-edge/e477d3f77d94975f/e05304f055d3b8ca
    aws_iam_role.store:
      id: prod-store-task
      arn: arn:aws:iam::481516234200:role/prod-store-task
      unique_id: AROA21FA75943329F639B
    aws_iam_role_policy_attachment.store_start:
      id: prod-store-task/arn:aws:iam::aws:policy/service-role/AmazonECSTaskExecutionRolePolicy
    aws_ecs_cluster.main:
      id: arn:aws:ecs:eu-west-1:481516234200:cluster/prod
      arn: arn:aws:ecs:eu-west-1:481516234200:cluster/prod
    aws_ecs_task_definition.store:
      id: store
      arn: arn:aws:ecs:eu-west-1:481516234200:task-definition/store:17
      revision: 17
    aws_ecs_service.store:
      id: arn:aws:ecs:eu-west-1:481516234200:service/prod/store
      arn: arn:aws:ecs:eu-west-1:481516234200:service/prod/store
  edits:
  - |-
    protocol = "HTTP"
        matcher -> protocol = "HTTPS"; matcher
  twin:
  - interval = 30 -> interval = 20
- name: group-shuts-out-load-balancer
  what: A service's group is narrowed to the monitoring host, which also shuts out the load balancer's health checks
  source: rust-lang/simpleinfra da13b02b, fixed in 433d8b9e
  about:
  - aws_security_group.metrics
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

    resource "aws_security_group" "metrics" {
      name   = "prod-metrics"
      vpc_id = aws_vpc.main.id
      ingress {
        from_port        = 9102
        to_port          = 9102
        protocol         = "tcp"
        cidr_blocks      = ["0.0.0.0/0"]
        ipv6_cidr_blocks = ["::/0"]
      }
      egress {
        from_port   = 0
        to_port     = 0
        protocol    = "-1"
        cidr_blocks = ["0.0.0.0/0"]
      }
    }

    resource "aws_lb_target_group" "metrics" {
      name        = "prod-metrics"
      vpc_id      = aws_vpc.main.id
      port        = 9102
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
        target_group_arn = aws_lb_target_group.metrics.arn
      }
    }

    resource "aws_iam_role" "metrics" {
      name = "prod-metrics-task"
      assume_role_policy = jsonencode({
        Version   = "2012-10-17"
        Statement = [{ Effect = "Allow", Action = "sts:AssumeRole", Principal = { Service = "ecs-tasks.amazonaws.com" } }]
      })
    }

    resource "aws_iam_role_policy_attachment" "metrics_start" {
      role       = aws_iam_role.metrics.name
      policy_arn = "arn:aws:iam::aws:policy/service-role/AmazonECSTaskExecutionRolePolicy"
    }

    resource "aws_ecs_cluster" "main" {
      name = "prod"
    }

    resource "aws_ecs_task_definition" "metrics" {
      family                   = "metrics"
      cpu                      = 256
      memory                   = 512
      network_mode             = "awsvpc"
      requires_compatibilities = ["FARGATE"]
      execution_role_arn       = aws_iam_role.metrics.arn
      container_definitions = jsonencode([{
        name         = "metrics"
        image        = "481516234200.dkr.ecr.eu-west-1.amazonaws.com/metrics:3.8.1"
        essential    = true
        portMappings = [{ containerPort = 9102, hostPort = 9102, protocol = "tcp" }]
      }])
    }

    resource "aws_ecs_service" "metrics" {
      name            = "metrics"
      cluster         = aws_ecs_cluster.main.id
      task_definition = aws_ecs_task_definition.metrics.arn
      desired_count   = 1
      launch_type     = "FARGATE"
      network_configuration {
        subnets         = [aws_subnet.a.id, aws_subnet.b.id]
        security_groups = [aws_security_group.metrics.id]
      }
      load_balancer {
        target_group_arn = aws_lb_target_group.metrics.arn
        container_name   = "metrics"
        container_port   = 9102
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
    aws_security_group.metrics:
      id: sg-03b271602ab76127b
      arn: arn:aws:ec2:eu-west-1:481516234200:security-group/sg-03b271602ab76127b
      owner_id: '481516234200'
    aws_lb_target_group.metrics:
      id: arn:aws:elasticloadbalancing:eu-west-1:481516234200:targetgroup/prod-metrics/ba4135833092190e
      arn: arn:aws:elasticloadbalancing:eu-west-1:481516234200:targetgroup/prod-metrics/ba4135833092190e
    aws_lb_listener.https:
      id: arn:aws:elasticloadbalancing:eu-west-1:481516234200:listener/app/prod-edge/e477d3f77d94975f/e05304f055d3b8ca
      arn: arn:aws:elasticloadbalancing:eu-west-1:481516234200:listener/app/prod-edge/e477d3f77d94975f/e05304f055d3b8ca
    aws_iam_role.metrics:
      id: prod-metrics-task
      arn: arn:aws:iam::481516234200:role/prod-metrics-task
      unique_id: AROA847067483B47D6176
    aws_iam_role_policy_attachment.metrics_start:
      id: prod-metrics-task/arn:aws:iam::aws:policy/service-role/AmazonECSTaskExecutionRolePolicy
    aws_ecs_cluster.main:
      id: arn:aws:ecs:eu-west-1:481516234200:cluster/prod
      arn: arn:aws:ecs:eu-west-1:481516234200:cluster/prod
    aws_ecs_task_definition.metrics:
      id: metrics
      arn: arn:aws:ecs:eu-west-1:481516234200:task-definition/metrics:17
      revision: 17
    aws_ecs_service.metrics:
      id: arn:aws:ecs:eu-west-1:481516234200:service/prod/metrics
      arn: arn:aws:ecs:eu-west-1:481516234200:service/prod/metrics
  edits:
  - |-
    cidr_blocks      = ["0.0.0.0/0"]
        ipv6_cidr_blocks = ["::/0"] -> cidr_blocks = ["203.0.113.44/32"]
  twin:
  - |-
    cidr_blocks      = ["0.0.0.0/0"]
        ipv6_cidr_blocks = ["::/0"] -> cidr_blocks = ["203.0.113.44/32"]; security_groups = [aws_security_group.edge.id]
- name: cron-with-both-day-fields
  what: A schedule becomes weekly with a star for the day of the month and a number for the weekday, which EventBridge refuses
  source: LBHackney-IT/Data-Platform 41004a3b, fixed in 0b064059
  about:
  - aws_cloudwatch_event_rule.pruner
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

    resource "aws_security_group" "pruner" {
      name   = "prod-pruner"
      vpc_id = aws_vpc.main.id
      egress {
        from_port   = 0
        to_port     = 0
        protocol    = "-1"
        cidr_blocks = ["0.0.0.0/0"]
      }
    }

    resource "aws_iam_role" "pruner" {
      name = "prod-pruner-task"
      assume_role_policy = jsonencode({
        Version   = "2012-10-17"
        Statement = [{ Effect = "Allow", Action = "sts:AssumeRole", Principal = { Service = "ecs-tasks.amazonaws.com" } }]
      })
    }

    resource "aws_iam_role_policy_attachment" "pruner_start" {
      role       = aws_iam_role.pruner.name
      policy_arn = "arn:aws:iam::aws:policy/service-role/AmazonECSTaskExecutionRolePolicy"
    }

    resource "aws_ecs_cluster" "main" {
      name = "prod"
    }

    resource "aws_ecs_task_definition" "pruner" {
      family                   = "pruner"
      cpu                      = 256
      memory                   = 512
      network_mode             = "awsvpc"
      requires_compatibilities = ["FARGATE"]
      execution_role_arn       = aws_iam_role.pruner.arn
      container_definitions = jsonencode([{
        name      = "pruner"
        image     = "481516234200.dkr.ecr.eu-west-1.amazonaws.com/pruner:3.8.1"
        essential = true
      }])
    }

    resource "aws_iam_role" "starter" {
      name = "prod-pruner-starter"
      assume_role_policy = jsonencode({
        Version   = "2012-10-17"
        Statement = [{ Effect = "Allow", Action = "sts:AssumeRole", Principal = { Service = "events.amazonaws.com" } }]
      })
    }

    resource "aws_iam_role_policy" "start" {
      name = "start"
      role = aws_iam_role.starter.id
      policy = jsonencode({
        Version = "2012-10-17"
        Statement = [
          {
            Effect   = "Allow"
            Action   = ["ecs:RunTask"]
            Resource = aws_ecs_task_definition.pruner.arn
          },
          {
            Effect   = "Allow"
            Action   = ["iam:PassRole"]
            Resource = aws_iam_role.pruner.arn
          },
        ]
      })
    }

    resource "aws_cloudwatch_event_rule" "pruner" {
      name                = "prod-pruner"
      schedule_expression = "cron(30 21 ? * * *)"
    }

    resource "aws_cloudwatch_event_target" "pruner" {
      rule      = aws_cloudwatch_event_rule.pruner.name
      target_id = "pruner"
      arn       = aws_ecs_cluster.main.arn
      role_arn  = aws_iam_role.starter.arn
      ecs_target {
        task_definition_arn = aws_ecs_task_definition.pruner.arn
        launch_type         = "FARGATE"
        network_configuration {
          subnets         = [aws_subnet.a.id, aws_subnet.b.id]
          security_groups = [aws_security_group.pruner.id]
        }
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
    aws_security_group.pruner:
      id: sg-028bf7870ab6e481a
      arn: arn:aws:ec2:eu-west-1:481516234200:security-group/sg-028bf7870ab6e481a
      owner_id: '481516234200'
    aws_iam_role.pruner:
      id: prod-pruner-task
      arn: arn:aws:iam::481516234200:role/prod-pruner-task
      unique_id: AROA189D7D0647249E17D
    aws_iam_role_policy_attachment.pruner_start:
      id: prod-pruner-task/arn:aws:iam::aws:policy/service-role/AmazonECSTaskExecutionRolePolicy
    aws_ecs_cluster.main:
      id: arn:aws:ecs:eu-west-1:481516234200:cluster/prod
      arn: arn:aws:ecs:eu-west-1:481516234200:cluster/prod
    aws_ecs_task_definition.pruner:
      id: pruner
      arn: arn:aws:ecs:eu-west-1:481516234200:task-definition/pruner:17
      revision: 17
    aws_iam_role.starter:
      id: prod-pruner-starter
      arn: arn:aws:iam::481516234200:role/prod-pruner-starter
      unique_id: AROA21B774C64FDF1D7B2
    aws_iam_role_policy.start:
      id: prod-pruner-starter:start
    aws_cloudwatch_event_rule.pruner:
      id: prod-pruner
      arn: arn:aws:events:eu-west-1:481516234200:rule/prod-pruner
    aws_cloudwatch_event_target.pruner:
      id: prod-pruner-pruner
  edits:
  - cron(30 21 ? * * *) -> cron(15 1 * * 1 *)
  twin:
  - cron(30 21 ? * * *) -> cron(15 1 ? * 1 *)
- name: function-outlasts-visibility-timeout
  what: A function's timeout is raised far over its queue's visibility timeout, so Lambda refuses to create the mapping
  source: LBHackney-IT/Data-Platform c3b253ec, fixed in 64f02353
  about:
  - aws_lambda_event_source_mapping.exports
  - aws_lambda_function.exporter
  - aws_sqs_queue.exports
  before: |
    resource "aws_sqs_queue" "failed" {
      name = "prod-exports-failed"
    }

    resource "aws_sqs_queue" "exports" {
      name           = "prod-exports"
      redrive_policy = jsonencode({ deadLetterTargetArn = aws_sqs_queue.failed.arn, maxReceiveCount = 5 })
    }

    resource "aws_iam_role" "exporter" {
      name = "prod-exporter"
      assume_role_policy = jsonencode({
        Version   = "2012-10-17"
        Statement = [{ Effect = "Allow", Action = "sts:AssumeRole", Principal = { Service = "lambda.amazonaws.com" } }]
      })
    }

    resource "aws_iam_role_policy_attachment" "exporter_logs" {
      role       = aws_iam_role.exporter.name
      policy_arn = "arn:aws:iam::aws:policy/service-role/AWSLambdaBasicExecutionRole"
    }

    resource "aws_iam_role_policy" "consume" {
      name = "consume"
      role = aws_iam_role.exporter.id
      policy = jsonencode({
        Version = "2012-10-17"
        Statement = [
          {
            Effect   = "Allow"
            Action   = ["sqs:ReceiveMessage", "sqs:DeleteMessage", "sqs:GetQueueAttributes"]
            Resource = aws_sqs_queue.exports.arn
          },
        ]
      })
    }

    resource "aws_lambda_function" "exporter" {
      function_name = "prod-exporter"
      role          = aws_iam_role.exporter.arn
      runtime       = "python3.12"
      handler       = "app.handle"
      s3_bucket     = "harbor-prod-builds"
      s3_key        = "prod-exporter.zip"
      timeout       = 3
    }
  read:
    aws_sqs_queue.failed:
      id: https://sqs.eu-west-1.amazonaws.com/481516234200/prod-exports-failed
      url: https://sqs.eu-west-1.amazonaws.com/481516234200/prod-exports-failed
      arn: arn:aws:sqs:eu-west-1:481516234200:prod-exports-failed
    aws_sqs_queue.exports:
      id: https://sqs.eu-west-1.amazonaws.com/481516234200/prod-exports
      url: https://sqs.eu-west-1.amazonaws.com/481516234200/prod-exports
      arn: arn:aws:sqs:eu-west-1:481516234200:prod-exports
    aws_iam_role.exporter:
      id: prod-exporter
      arn: arn:aws:iam::481516234200:role/prod-exporter
      unique_id: AROA5EA2D2AB5DD1A7205
    aws_iam_role_policy_attachment.exporter_logs:
      id: prod-exporter/arn:aws:iam::aws:policy/service-role/AWSLambdaBasicExecutionRole
    aws_iam_role_policy.consume:
      id: prod-exporter:consume
    aws_lambda_function.exporter:
      id: prod-exporter
      arn: arn:aws:lambda:eu-west-1:481516234200:function:prod-exporter
      version: $LATEST
      architectures:
      - x86_64
  edits:
  - aws_lambda_function.exporter timeout = 900
  - |
    resource "aws_lambda_event_source_mapping" "exports" {
      event_source_arn = aws_sqs_queue.exports.arn
      function_name    = aws_lambda_function.exporter.arn
      batch_size       = 1
    }
  twin:
  - aws_lambda_function.exporter timeout = 900
  - |
    resource "aws_lambda_event_source_mapping" "exports" {
      event_source_arn = aws_sqs_queue.exports.arn
      function_name    = aws_lambda_function.exporter.arn
      batch_size       = 1
    }
  - aws_sqs_queue.exports visibility_timeout_seconds = 900
