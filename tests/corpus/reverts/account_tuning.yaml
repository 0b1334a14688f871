# Model-labelled changes that public teams reverted or had to fix, written anew, with the contents of their accounts. record.py explains the fields.
cases:
- name: second-logging-configuration-for-firewall
  what: A firewall, which has only one logging configuration, gets a second one, and that repeats the log type of the first
  source: cds-snc/forms-terraform 00367ac3, fixed in 13992352 and 6976ab46
  about:
  - aws_networkfirewall_logging_configuration.flows
  broke: apply
  inferred: false
  knowledge: plan
  account: []
  before: |
    resource "aws_vpc" "core" {
      cidr_block = "10.44.0.0/16"
      enable_dns_hostnames = true
    }
    resource "aws_subnet" "inspection" {
      vpc_id = aws_vpc.core.id
      cidr_block = "10.44.200.0/28"
      availability_zone = "eu-west-1a"
    }
    resource "aws_networkfirewall_firewall_policy" "edge" {
      name = "edge"
      firewall_policy {
        stateless_default_actions = ["aws:forward_to_sfe"]
        stateless_fragment_default_actions = ["aws:forward_to_sfe"]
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
    resource "aws_cloudwatch_log_group" "alerts" {
      name = "edge-firewall-alerts"
      retention_in_days = 30
    }
    resource "aws_networkfirewall_logging_configuration" "alerts" {
      firewall_arn = aws_networkfirewall_firewall.edge.arn
      logging_configuration {
        log_destination_config {
          log_destination = { logGroup = aws_cloudwatch_log_group.alerts.name }
          log_destination_type = "CloudWatchLogs"
          log_type = "ALERT"
        }
      }
    }
  read:
    aws_vpc.core:
      id: vpc-00d45f5fd462b8c70
      arn: arn:aws:ec2:eu-west-1:481516234200:vpc/vpc-00d45f5fd462b8c70
      main_route_table_id: rtb-00d6e4079e36703eb
      default_route_table_id: rtb-00d6e4079e36703eb
    aws_subnet.inspection:
      id: subnet-03b1957f394d1b896
    aws_networkfirewall_firewall_policy.edge:
      id: arn:aws:network-firewall:eu-west-1:481516234200:firewall-policy/edge
      arn: arn:aws:network-firewall:eu-west-1:481516234200:firewall-policy/edge
    aws_networkfirewall_firewall.edge:
      id: arn:aws:network-firewall:eu-west-1:481516234200:firewall/edge
      arn: arn:aws:network-firewall:eu-west-1:481516234200:firewall/edge
    aws_cloudwatch_log_group.alerts:
      id: edge-firewall-alerts
      arn: arn:aws:logs:eu-west-1:481516234200:log-group:edge-firewall-alerts
    aws_networkfirewall_logging_configuration.alerts:
      id: arn:aws:network-firewall:eu-west-1:481516234200:firewall/edge
  edits:
  - |
    resource "aws_cloudwatch_log_group" "flows" {
      name = "edge-firewall-flows"
      retention_in_days = 30
    }
    resource "aws_networkfirewall_logging_configuration" "flows" {
      firewall_arn = aws_networkfirewall_firewall.edge.arn
      logging_configuration {
        log_destination_config {
          log_destination = { logGroup = aws_cloudwatch_log_group.flows.name }
          log_destination_type = "CloudWatchLogs"
          log_type = "ALERT"
        }
      }
    }
  twin:
  - -aws_networkfirewall_logging_configuration.alerts
  - |
    resource "aws_cloudwatch_log_group" "flows" {
      name = "edge-firewall-flows"
      retention_in_days = 30
    }
    resource "aws_networkfirewall_logging_configuration" "alerts" {
      firewall_arn = aws_networkfirewall_firewall.edge.arn
      logging_configuration {
        log_destination_config {
          log_destination = { logGroup = aws_cloudwatch_log_group.alerts.name }
          log_destination_type = "CloudWatchLogs"
          log_type = "ALERT"
        }
        log_destination_config {
          log_destination = { logGroup = aws_cloudwatch_log_group.flows.name }
          log_destination_type = "CloudWatchLogs"
          log_type = "FLOW"
        }
      }
    }
- name: pipeline-bucket-named-after-account
  what: A pipeline module is used in a second workspace, and its bucket, named only after the account, already belongs to the first
  source: cds-snc/forms-terraform 7b1b1100, fixed in f428adcf
  about:
  - aws_s3_bucket.artifacts
  broke: apply
  inferred: true
  knowledge: other-workspace
  account:
  - type: aws_s3_bucket
    name: 481516234200-delivery
  before: |
    resource "aws_ecs_cluster" "storefront" {
      name = "storefront"
    }
  read:
    aws_ecs_cluster.storefront:
      id: arn:aws:ecs:eu-west-1:481516234200:cluster/storefront
      arn: arn:aws:ecs:eu-west-1:481516234200:cluster/storefront
  edits:
  - |
    resource "aws_s3_bucket" "artifacts" {
      bucket = "481516234200-delivery"
      force_destroy = true
    }
    resource "aws_s3_bucket_public_access_block" "artifacts" {
      bucket = aws_s3_bucket.artifacts.id
      block_public_acls = true
      block_public_policy = true
      ignore_public_acls = true
      restrict_public_buckets = true
    }
    resource "aws_iam_role" "delivery" {
      name = "storefront-delivery"
      assume_role_policy = jsonencode({ Version = "2012-10-17", Statement = [{ Effect = "Allow", Action = "sts:AssumeRole", Principal = { Service = "codepipeline.amazonaws.com" } }] })
    }
    resource "aws_iam_role_policy" "delivery" {
      name = "artifacts"
      role = aws_iam_role.delivery.id
      policy = jsonencode({ Version = "2012-10-17", Statement = [{ Effect = "Allow", Action = ["s3:GetObject", "s3:PutObject"], Resource = "${aws_s3_bucket.artifacts.arn}/*" }] })
    }
  twin:
  - |
    resource "aws_s3_bucket" "artifacts" {
      bucket = "storefront-web-delivery"
      force_destroy = true
    }
    resource "aws_s3_bucket_public_access_block" "artifacts" {
      bucket = aws_s3_bucket.artifacts.id
      block_public_acls = true
      block_public_policy = true
      ignore_public_acls = true
      restrict_public_buckets = true
    }
    resource "aws_iam_role" "delivery" {
      name = "storefront-delivery"
      assume_role_policy = jsonencode({ Version = "2012-10-17", Statement = [{ Effect = "Allow", Action = "sts:AssumeRole", Principal = { Service = "codepipeline.amazonaws.com" } }] })
    }
    resource "aws_iam_role_policy" "delivery" {
      name = "artifacts"
      role = aws_iam_role.delivery.id
      policy = jsonencode({ Version = "2012-10-17", Statement = [{ Effect = "Allow", Action = ["s3:GetObject", "s3:PutObject"], Resource = "${aws_s3_bucket.artifacts.arn}/*" }] })
    }
- name: cache-upgrade-keeps-old-parameter-group
  what: Redis goes to a new major version and keeps the default parameter group of the old family
  source: cds-snc/forms-terraform 1c52f4ce, fixed in de942ebc
  about:
  - aws_elasticache_replication_group.sessions
  broke: apply
  inferred: false
  knowledge: plan
  account:
  - type: aws_subnet
    name: subnet-02d711642b726b044
  - type: aws_subnet
    name: subnet-0a1fce4363854ff88
  - type: aws_security_group
    name: sg-02e7d2c03a9507ae2
  - type: aws_elasticache_parameter_group
    name: default.redis6.x
    family: redis6.x
  - type: aws_elasticache_parameter_group
    name: default.redis7
    family: redis7
  before: |
    resource "aws_elasticache_subnet_group" "sessions" {
      name = "sessions"
      subnet_ids = ["subnet-02d711642b726b044", "subnet-0a1fce4363854ff88"]
    }
    resource "aws_elasticache_replication_group" "sessions" {
      replication_group_id = "sessions"
      description = "Sessions of the shop"
      node_type = "cache.t3.small"
      num_cache_clusters = 2
      automatic_failover_enabled = true
      multi_az_enabled = true
      engine_version = "6.x"
      parameter_group_name = "default.redis6.x"
      port = 6379
      subnet_group_name = aws_elasticache_subnet_group.sessions.name
      security_group_ids = ["sg-02e7d2c03a9507ae2"]
    }
  read:
    aws_elasticache_subnet_group.sessions:
      id: sessions
    aws_elasticache_replication_group.sessions:
      id: sessions
      arn: arn:aws:elasticache:eu-west-1:481516234200:replicationgroup:sessions
      engine: redis
      engine_version_actual: 6.2.6
  edits:
  - '"6.x" -> "7.0"'
  twin:
  - '"6.x" -> "7.0"'
  - '"default.redis6.x" -> "default.redis7"'
- name: alarm-window-longer-than-a-week
  what: An alarm for a weekly job looks back seven days and one period, which is more than CloudWatch allows
  source: alphagov/forms-deploy f27cad4e, reverted in 62d52b6c
  about:
  - aws_cloudwatch_metric_alarm.weekly
  broke: apply
  inferred: true
  knowledge: plan
  account: []
  before: |
    resource "aws_sns_topic" "notices" {
      name = "ops-notices"
    }
    resource "aws_cloudwatch_metric_alarm" "daily" {
      alarm_name = "daily-job-silent"
      comparison_operator = "LessThanOrEqualToThreshold"
      evaluation_periods = 25
      period = 3600
      namespace = "Shop/Jobs"
      metric_name = "Runs"
      statistic = "SampleCount"
      threshold = 0
      treat_missing_data = "breaching"
      dimensions = { Job = "DailyDigest" }
      alarm_actions = [aws_sns_topic.notices.arn]
      ok_actions = [aws_sns_topic.notices.arn]
    }
  read:
    aws_sns_topic.notices:
      id: arn:aws:sns:eu-west-1:481516234200:ops-notices
      arn: arn:aws:sns:eu-west-1:481516234200:ops-notices
    aws_cloudwatch_metric_alarm.daily:
      id: daily-job-silent
      arn: arn:aws:cloudwatch:eu-west-1:481516234200:alarm:daily-job-silent
  edits:
  - |
    resource "aws_cloudwatch_metric_alarm" "weekly" {
      alarm_name = "weekly-job-silent"
      comparison_operator = "LessThanOrEqualToThreshold"
      evaluation_periods = 29
      period = 21600
      namespace = "Shop/Jobs"
      metric_name = "Runs"
      statistic = "SampleCount"
      threshold = 0
      treat_missing_data = "breaching"
      dimensions = { Job = "WeeklyDigest" }
      alarm_actions = [aws_sns_topic.notices.arn]
      ok_actions = [aws_sns_topic.notices.arn]
    }
  twin:
  - |
    resource "aws_cloudwatch_metric_alarm" "weekly" {
      alarm_name = "weekly-job-silent"
      comparison_operator = "LessThanOrEqualToThreshold"
      evaluation_periods = 28
      period = 21600
      namespace = "Shop/Jobs"
      metric_name = "Runs"
      statistic = "SampleCount"
      threshold = 0
      treat_missing_data = "breaching"
      dimensions = { Job = "WeeklyDigest" }
      alarm_actions = [aws_sns_topic.notices.arn]
      ok_actions = [aws_sns_topic.notices.arn]
    }
- name: variable-renamed-before-image-knows-it
  what: The variable of a scheduled check is renamed, but the deployed image still reads the old name
  source: alphagov/forms-deploy a46f908a, reverted in 2a01a205
  about:
  - aws_codebuild_project.probe
  broke: runtime
  inferred: false
  knowledge: nowhere
  account:
  - type: aws_ecr_repository
    name: browser-checks
  - type: aws_ecr_image
    name: browser-checks:latest
  before: |
    resource "aws_iam_role" "probe" {
      name = "checkout-probe"
      assume_role_policy = jsonencode({ Version = "2012-10-17", Statement = [{ Effect = "Allow", Action = "sts:AssumeRole", Principal = { Service = "codebuild.amazonaws.com" } }] })
    }
    resource "aws_iam_role_policy" "probe" {
      name = "run"
      role = aws_iam_role.probe.id
      policy = jsonencode({ Version = "2012-10-17", Statement = [{ Effect = "Allow", Action = ["ecr:GetAuthorizationToken", "ecr:BatchGetImage", "ecr:BatchCheckLayerAvailability", "ecr:GetDownloadUrlForLayer", "logs:CreateLogGroup", "logs:CreateLogStream", "logs:PutLogEvents"], Resource = "*" }] })
    }
    resource "aws_codebuild_project" "probe" {
      name = "checkout-probe"
      service_role = aws_iam_role.probe.arn
      artifacts {
        type = "NO_ARTIFACTS"
      }
      environment {
        compute_type = "BUILD_GENERAL1_SMALL"
        type = "LINUX_CONTAINER"
        image = "481516234200.dkr.ecr.eu-west-1.amazonaws.com/browser-checks:latest"
        image_pull_credentials_type = "SERVICE_ROLE"
        environment_variable {
          name = "PROBE_PAGE_URL"
          value = "https://shop.example.org/checkout"
        }
      }
      source {
        type = "NO_SOURCE"
        buildspec = yamlencode({ version = "0.2", phases = { build = { commands = ["/checks/run"] } } })
      }
    }
  read:
    aws_iam_role.probe:
      id: checkout-probe
      arn: arn:aws:iam::481516234200:role/checkout-probe
    aws_iam_role_policy.probe:
      id: checkout-probe:run
    aws_codebuild_project.probe:
      id: arn:aws:codebuild:eu-west-1:481516234200:project/checkout-probe
      arn: arn:aws:codebuild:eu-west-1:481516234200:project/checkout-probe
  edits:
  - '"PROBE_PAGE_URL" -> "APP__PAGES__PROBE"'
  twin:
  - name = "PROBE_PAGE_URL" -> name = "APP__PAGES__PROBE"; value = "https://shop.example.org/checkout"; }; environment_variable {; name = "PROBE_PAGE_URL"
- name: default-url-has-environment-prefix
  what: A link falls back to a default that begins with the environment's name, but production's host has no such prefix
  source: ministryofjustice/opg-modernising-lpa 35c48f176, fixed in b9f580224
  about:
  - aws_ecs_task_definition.claims
  broke: runtime
  inferred: true
  knowledge: files
  account:
  - type: aws_iam_policy
    name: arn:aws:iam::aws:policy/service-role/AmazonECSTaskExecutionRolePolicy
  - type: aws_ecs_cluster
    name: apps
  - type: aws_ecr_repository
    name: claims
  - type: aws_ecr_image
    name: claims:3.8.0
  - type: aws_security_group
    name: sg-0a61808fe40feb8b3
  - type: aws_subnet
    name: subnet-02d711642b726b044
  - type: aws_subnet
    name: subnet-0a1fce4363854ff88
  - type: aws_route53_zone
    name: Z04594E519AE49931
    domain: example.org
  - type: aws_route53_record
    name: guide.example.org
    zone_id: Z04594E519AE49931
    record_type: A
  - type: aws_lb
    name: claims
    dns_name: claims-1840275531.eu-west-1.elb.amazonaws.com
  before: |
    resource "aws_iam_role" "execution" {
      name = "claims-execution"
      assume_role_policy = jsonencode({ Version = "2012-10-17", Statement = [{ Effect = "Allow", Action = "sts:AssumeRole", Principal = { Service = "ecs-tasks.amazonaws.com" } }] })
    }
    resource "aws_iam_role_policy_attachment" "execution" {
      role = aws_iam_role.execution.name
      policy_arn = "arn:aws:iam::aws:policy/service-role/AmazonECSTaskExecutionRolePolicy"
    }
    resource "aws_ecs_task_definition" "claims" {
      family = "claims"
      requires_compatibilities = ["FARGATE"]
      network_mode = "awsvpc"
      cpu = "512"
      memory = "1024"
      execution_role_arn = aws_iam_role.execution.arn
      container_definitions = jsonencode([{
        name = "claims"
        image = "481516234200.dkr.ecr.eu-west-1.amazonaws.com/claims:3.8.0"
        essential = true
        environment = [
          { name = "PUBLIC_URL", value = "https://claims.example.org" },
          { name = "START_URL", value = "https://guide.example.org/make-a-claim" },
        ]
      }])
    }
    resource "aws_ecs_service" "claims" {
      name = "claims"
      cluster = "arn:aws:ecs:eu-west-1:481516234200:cluster/apps"
      task_definition = aws_ecs_task_definition.claims.arn
      desired_count = 2
      launch_type = "FARGATE"
      network_configuration {
        subnets = ["subnet-02d711642b726b044", "subnet-0a1fce4363854ff88"]
        security_groups = ["sg-0a61808fe40feb8b3"]
      }
    }
    resource "aws_route53_record" "claims" {
      zone_id = "Z04594E519AE49931"
      name = "claims.example.org"
      type = "CNAME"
      ttl = 300
      records = ["claims-1840275531.eu-west-1.elb.amazonaws.com"]
    }
  read:
    aws_iam_role.execution:
      id: claims-execution
      arn: arn:aws:iam::481516234200:role/claims-execution
    aws_iam_role_policy_attachment.execution:
      id: claims-execution/arn:aws:iam::aws:policy/service-role/AmazonECSTaskExecutionRolePolicy
    aws_ecs_task_definition.claims:
      id: claims
      arn: arn:aws:ecs:eu-west-1:481516234200:task-definition/claims:14
      arn_without_revision: arn:aws:ecs:eu-west-1:481516234200:task-definition/claims
      revision: 14
    aws_ecs_service.claims:
      id: arn:aws:ecs:eu-west-1:481516234200:service/apps/claims
      arn: arn:aws:ecs:eu-west-1:481516234200:service/apps/claims
    aws_route53_record.claims:
      id: Z04594E519AE49931_claims.example.org_CNAME
      fqdn: claims.example.org
  edits:
  - https://guide.example.org/make-a-claim -> https://production.claims.example.org/begin
  twin:
  - https://guide.example.org/make-a-claim -> https://claims.example.org/begin
- name: table-policy-statements-without-principal
  what: Two statements are added to the resource policy of a table without a principal
  source: ministryofjustice/opg-modernising-lpa 656a188b3, fixed in bdab3d9fb (the table was in the same workspace, but cannot be planned offline)
  about:
  - aws_dynamodb_resource_policy.cases
  broke: apply
  inferred: false
  knowledge: plan
  account:
  - type: aws_dynamodb_table
    name: cases
  before: |
    resource "aws_iam_role" "app" {
      name = "cases-app"
      assume_role_policy = jsonencode({ Version = "2012-10-17", Statement = [{ Effect = "Allow", Action = "sts:AssumeRole", Principal = { Service = "ecs-tasks.amazonaws.com" } }] })
    }
    resource "aws_iam_role" "indexer" {
      name = "cases-indexer"
      assume_role_policy = jsonencode({ Version = "2012-10-17", Statement = [{ Effect = "Allow", Action = "sts:AssumeRole", Principal = { Service = "osis-pipelines.amazonaws.com" } }] })
    }
    data "aws_iam_policy_document" "cases" {
      statement {
        sid = "Application"
        actions = ["dynamodb:GetItem", "dynamodb:PutItem", "dynamodb:Query"]
        resources = ["arn:aws:dynamodb:eu-west-1:481516234200:table/cases"]
        principals {
          type = "AWS"
          identifiers = [aws_iam_role.app.arn]
        }
      }
    }
    resource "aws_dynamodb_resource_policy" "cases" {
      resource_arn = "arn:aws:dynamodb:eu-west-1:481516234200:table/cases"
      policy = data.aws_iam_policy_document.cases.json
    }
  read:
    aws_iam_role.app:
      id: cases-app
      arn: arn:aws:iam::481516234200:role/cases-app
    aws_iam_role.indexer:
      id: cases-indexer
      arn: arn:aws:iam::481516234200:role/cases-indexer
    aws_dynamodb_resource_policy.cases:
      id: arn:aws:dynamodb:eu-west-1:481516234200:table/cases
      revision_id: '1772446500000'
  edits:
  - sid = "Application" -> sid = "Export"; actions = ["dynamodb:DescribeTable", "dynamodb:ExportTableToPointInTime"]; resources = ["arn:aws:dynamodb:eu-west-1:481516234200:table/cases"];
    principals {; type = "AWS"; identifiers = [aws_iam_role.indexer.arn]; }; }; statement {; sid = "Exports"; actions = ["dynamodb:DescribeExport"]; resources
    = ["arn:aws:dynamodb:eu-west-1:481516234200:table/cases/export/*"]; }; statement {; sid = "Stream"; actions = ["dynamodb:DescribeStream", "dynamodb:GetRecords",
    "dynamodb:GetShardIterator"]; resources = ["arn:aws:dynamodb:eu-west-1:481516234200:table/cases/stream/*"]; }; statement {; sid = "Application"
  twin:
  - sid = "Application" -> sid = "Export"; actions = ["dynamodb:DescribeTable", "dynamodb:ExportTableToPointInTime"]; resources = ["arn:aws:dynamodb:eu-west-1:481516234200:table/cases"];
    principals {; type = "AWS"; identifiers = [aws_iam_role.indexer.arn]; }; }; statement {; sid = "Exports"; actions = ["dynamodb:DescribeExport"]; resources
    = ["arn:aws:dynamodb:eu-west-1:481516234200:table/cases/export/*"]; principals {; type = "AWS"; identifiers = [aws_iam_role.indexer.arn]; }; }; statement
    {; sid = "Stream"; actions = ["dynamodb:DescribeStream", "dynamodb:GetRecords", "dynamodb:GetShardIterator"]; resources = ["arn:aws:dynamodb:eu-west-1:481516234200:table/cases/stream/*"];
    principals {; type = "AWS"; identifiers = [aws_iam_role.indexer.arn]; }; }; statement {; sid = "Application"
- name: queue-alarm-without-dimension
  what: An alarm on a dead-letter queue names no queue, so it never gets data
  source: ministryofjustice/opg-modernising-lpa, fixed in e8569d192
  about:
  - aws_cloudwatch_metric_alarm.undelivered
  broke: runtime
  inferred: false
  knowledge: plan
  account: []
  before: |
    resource "aws_sqs_queue" "undelivered" {
      name = "undelivered-events"
    }
  read:
    aws_sqs_queue.undelivered:
      id: https://sqs.eu-west-1.amazonaws.com/481516234200/undelivered-events
      url: https://sqs.eu-west-1.amazonaws.com/481516234200/undelivered-events
      arn: arn:aws:sqs:eu-west-1:481516234200:undelivered-events
  edits:
  - |
    resource "aws_sns_topic" "undelivered" {
      name = "undelivered-events"
    }
    resource "aws_cloudwatch_metric_alarm" "undelivered" {
      alarm_name = "undelivered-events"
      comparison_operator = "GreaterThanThreshold"
      evaluation_periods = 1
      metric_name = "ApproximateNumberOfMessagesVisible"
      namespace = "AWS/SQS"
      period = 300
      statistic = "Sum"
      threshold = 0
      alarm_actions = [aws_sns_topic.undelivered.arn]
    }
  twin:
  - |
    resource "aws_sns_topic" "undelivered" {
      name = "undelivered-events"
    }
    resource "aws_cloudwatch_metric_alarm" "undelivered" {
      alarm_name = "undelivered-events"
      comparison_operator = "GreaterThanThreshold"
      evaluation_periods = 1
      metric_name = "ApproximateNumberOfMessagesVisible"
      namespace = "AWS/SQS"
      period = 300
      statistic = "Sum"
      threshold = 0
      alarm_actions = [aws_sns_topic.undelivered.arn]
      dimensions = { QueueName = aws_sqs_queue.undelivered.name }
    }
- name: oidc-subject-without-immutable-ids
  what: A new repository is added to a role's trust by its name, but its tokens carry a subject with the ids of owner and repository
  source: ministryofjustice/modernisation-platform 8affd8a81, fixed in 41408cb05
  about:
  - aws_iam_role.workflows
  broke: runtime
  inferred: false
  knowledge: nowhere
  account:
  - type: aws_iam_openid_connect_provider
    name: arn:aws:iam::481516234200:oidc-provider/token.actions.githubusercontent.com
  before: |
    data "aws_iam_policy_document" "trust" {
      statement {
        actions = ["sts:AssumeRoleWithWebIdentity"]
        principals {
          type = "Federated"
          identifiers = ["arn:aws:iam::481516234200:oidc-provider/token.actions.githubusercontent.com"]
        }
        condition {
          test = "StringEquals"
          variable = "token.actions.githubusercontent.com:aud"
          values = ["sts.amazonaws.com"]
        }
        condition {
          test = "StringLike"
          variable = "token.actions.githubusercontent.com:sub"
          values = ["repo:shop-example/images:*", "repo:shop-example/network:*"]
        }
      }
    }
    resource "aws_iam_role" "workflows" {
      name = "workflow-secrets"
      assume_role_policy = data.aws_iam_policy_document.trust.json
    }
  read:
    aws_iam_role.workflows:
      id: workflow-secrets
      arn: arn:aws:iam::481516234200:role/workflow-secrets
  edits:
  - network:*" -> network:*", "repo:shop-example/gateway:*"
  twin:
  - network:*" -> network:*", "repo:shop-example@5170342/gateway@1502877413:*"
- name: public-zone-renamed-for-one-record
  what: To fit one validation record, the name of a live public zone is changed to a subdomain, which replaces the zone and all its records
  source: ministryofjustice/modernisation-platform e80473e58, reverted in bc721babc
  about:
  - aws_route53_zone.grants
  broke: runtime
  inferred: true
  knowledge: plan
  account:
  - type: aws_vpc
    name: vpc-0cd0aa9856147b6c5
  before: |
    resource "aws_route53_zone" "grants" {
      name = "grants.example.org"
    }
    resource "aws_route53_zone" "inner" {
      name = "cloud.live.grants.example.org"
      vpc {
        vpc_id = "vpc-0cd0aa9856147b6c5"
        vpc_region = "eu-west-1"
      }
    }
    resource "aws_route53_record" "portal" {
      zone_id = aws_route53_zone.grants.zone_id
      name = "portal.grants.example.org"
      type = "A"
      ttl = 300
      records = ["203.0.113.40"]
    }
    resource "aws_route53_record" "mail" {
      zone_id = aws_route53_zone.grants.zone_id
      name = "grants.example.org"
      type = "MX"
      ttl = 300
      records = ["10 mx.example.org"]
    }
    resource "aws_route53_record" "proof" {
      zone_id = aws_route53_zone.grants.zone_id
      name = "_2e7d2c03a9507ae265ecf5b5356885a5.cloud.live.grants.example.org"
      type = "CNAME"
      ttl = 300
      records = ["_29cdee48e28d8104186513c96be32955.kqhzrtmxbd.acm-validations.aws."]
    }
  read:
    aws_route53_zone.grants:
      id: Z0773E665DC07CDC3
      zone_id: Z0773E665DC07CDC3
      arn: arn:aws:route53:::hostedzone/Z0773E665DC07CDC3
      name_servers:
      - ns-211.awsdns-26.com
      - ns-804.awsdns-36.net
    aws_route53_zone.inner:
      id: Z0733BF6FBD7CD837
      zone_id: Z0733BF6FBD7CD837
      arn: arn:aws:route53:::hostedzone/Z0733BF6FBD7CD837
      name_servers:
      - ns-211.awsdns-26.com
      - ns-804.awsdns-36.net
    aws_route53_record.portal:
      id: Z0773E665DC07CDC3_portal.grants.example.org_A
      fqdn: portal.grants.example.org
    aws_route53_record.mail:
      id: Z0773E665DC07CDC3_grants.example.org_MX
      fqdn: grants.example.org
    aws_route53_record.proof:
      id: Z0773E665DC07CDC3__2e7d2c03a9507ae265ecf5b5356885a5.cloud.live.grants.example.org_CNAME
      fqdn: _2e7d2c03a9507ae265ecf5b5356885a5.cloud.live.grants.example.org
  edits:
  - aws_route53_zone.grants name = "cloud.live.grants.example.org"
  twin:
  - |
    resource "aws_route53_record" "inner_proof" {
      zone_id = aws_route53_zone.inner.zone_id
      name = "_2e7d2c03a9507ae265ecf5b5356885a5.cloud.live.grants.example.org"
      type = "CNAME"
      ttl = 300
      records = ["_29cdee48e28d8104186513c96be32955.kqhzrtmxbd.acm-validations.aws."]
    }
- name: second-metric-filter-takes-name-of-first
  what: A copied metric filter keeps the name of the first one on the same log group, so it overwrites it and one alarm gets no data
  source: nationalarchives/tdr-terraform-environments 70de057, fixed in ffcd60b
  about:
  - aws_cloudwatch_log_metric_filter.locked
  - aws_cloudwatch_log_metric_filter.refused
  broke: runtime
  inferred: true
  knowledge: plan
  account: []
  before: |
    resource "aws_cloudwatch_log_group" "booking" {
      name = "/ecs/booking-live"
      retention_in_days = 30
    }
    resource "aws_cloudwatch_log_metric_filter" "refused" {
      name = "refused-bookings-live"
      pattern = "booking refused"
      log_group_name = "/ecs/booking-live"
      metric_transformation {
        name = "Refused Bookings"
        namespace = "FromLogs"
        value = "1"
      }
    }
    resource "aws_cloudwatch_metric_alarm" "refused" {
      alarm_name = "booking-refused"
      evaluation_periods = 1
      threshold = 0
      comparison_operator = "GreaterThanThreshold"
      treat_missing_data = "notBreaching"
      metric_query {
        id = "hits"
        account_id = "481516234200"
        return_data = true
        metric {
          metric_name = "Refused Bookings"
          namespace = "FromLogs"
          stat = "Sum"
          period = 120
        }
      }
    }
  read:
    aws_cloudwatch_log_group.booking:
      id: /ecs/booking-live
      arn: arn:aws:logs:eu-west-1:481516234200:log-group:/ecs/booking-live
    aws_cloudwatch_log_metric_filter.refused:
      id: refused-bookings-live
    aws_cloudwatch_metric_alarm.refused:
      id: booking-refused
      arn: arn:aws:cloudwatch:eu-west-1:481516234200:alarm:booking-refused
  edits:
  - |
    resource "aws_cloudwatch_log_metric_filter" "locked" {
      name = "refused-bookings-live"
      pattern = "account locked"
      log_group_name = "/ecs/booking-live"
      metric_transformation {
        name = "Locked Accounts"
        namespace = "FromLogs"
        value = "1"
      }
    }
    resource "aws_cloudwatch_metric_alarm" "locked" {
      alarm_name = "booking-locked-accounts"
      evaluation_periods = 1
      threshold = 0
      comparison_operator = "GreaterThanThreshold"
      treat_missing_data = "notBreaching"
      metric_query {
        id = "hits"
        account_id = "481516234200"
        return_data = true
        metric {
          metric_name = "Locked Accounts"
          namespace = "FromLogs"
          stat = "Sum"
          period = 120
        }
      }
    }
  twin:
  - |
    resource "aws_cloudwatch_log_metric_filter" "locked" {
      name = "locked-accounts-live"
      pattern = "account locked"
      log_group_name = "/ecs/booking-live"
      metric_transformation {
        name = "Locked Accounts"
        namespace = "FromLogs"
        value = "1"
      }
    }
    resource "aws_cloudwatch_metric_alarm" "locked" {
      alarm_name = "booking-locked-accounts"
      evaluation_periods = 1
      threshold = 0
      comparison_operator = "GreaterThanThreshold"
      treat_missing_data = "notBreaching"
      metric_query {
        id = "hits"
        account_id = "481516234200"
        return_data = true
        metric {
          metric_name = "Locked Accounts"
          namespace = "FromLogs"
          stat = "Sum"
          period = 120
        }
      }
    }
- name: lifecycle-rules-given-but-switched-off
  what: Lifecycle rules for a log bucket are passed to a module whose switch for them stays off, so they are never created
  source: nationalarchives/tdr-terraform-environments 7c21855, fixed in 4fd7abf
  about:
  - aws_s3_bucket_lifecycle_configuration.drafts_logs
  - aws_s3_bucket.drafts_logs
  broke: runtime
  inferred: false
  knowledge: files
  account: []
  before: |
    resource "aws_s3_bucket" "drafts" {
      bucket = "kestrel-drafts"
    }
    resource "aws_s3_bucket" "drafts_logs" {
      bucket = "kestrel-drafts-logs"
    }
  read:
    aws_s3_bucket.drafts:
      id: kestrel-drafts
      arn: arn:aws:s3:::kestrel-drafts
    aws_s3_bucket.drafts_logs:
      id: kestrel-drafts-logs
      arn: arn:aws:s3:::kestrel-drafts-logs
  edits:
  - |
    resource "aws_s3_bucket_lifecycle_configuration" "drafts_logs" {
      count = 0
      bucket = aws_s3_bucket.drafts_logs.id
      rule {
        id = "drop-old-logs"
        status = "Enabled"
        filter {}
        expiration {
          days = 120
        }
      }
    }
  twin:
  - |
    resource "aws_s3_bucket_lifecycle_configuration" "drafts_logs" {
      count = 1
      bucket = aws_s3_bucket.drafts_logs.id
      rule {
        id = "drop-old-logs"
        status = "Enabled"
        filter {}
        expiration {
          days = 120
        }
      }
    }
- name: function-mounts-s3-access-point
  what: A function is given an ordinary S3 access point as the file system to mount, which Lambda refuses
  source: nationalarchives/tdr-terraform-environments d4949c1, reverted in 9994dde
  about:
  - aws_lambda_function.scanner
  - aws_s3_access_point.inbox
  broke: apply
  inferred: true
  knowledge: plan
  account:
  - type: aws_s3_bucket
    name: kestrel-builds
  - type: aws_s3_object
    name: inbox-scanner.zip
    bucket: kestrel-builds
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
    resource "aws_s3_bucket" "inbox" {
      bucket = "kestrel-inbox"
    }
    data "aws_iam_policy_document" "scanner_trust" {
      statement {
        actions = ["sts:AssumeRole"]
        principals {
          type = "Service"
          identifiers = ["lambda.amazonaws.com"]
        }
      }
    }
    resource "aws_iam_role" "scanner" {
      name = "inbox-scanner"
      assume_role_policy = data.aws_iam_policy_document.scanner_trust.json
    }
    resource "aws_lambda_function" "scanner" {
      function_name = "inbox-scanner"
      role = aws_iam_role.scanner.arn
      runtime = "python3.13"
      handler = "app.handle"
      s3_bucket = "kestrel-builds"
      s3_key = "inbox-scanner.zip"
      timeout = 30
      vpc_config {
        subnet_ids = [aws_subnet.work.id]
        security_group_ids = [aws_security_group.work.id]
      }
    }
    data "aws_iam_policy_document" "scanner" {
      statement {
        actions = ["ec2:CreateNetworkInterface", "ec2:DescribeNetworkInterfaces", "ec2:DescribeSubnets", "ec2:DeleteNetworkInterface", "ec2:AssignPrivateIpAddresses", "ec2:UnassignPrivateIpAddresses"]
        resources = ["*"]
      }
      statement {
        actions = ["s3:GetObject", "s3:ListBucket"]
        resources = ["arn:aws:s3:::kestrel-inbox", "arn:aws:s3:::kestrel-inbox/*"]
      }
    }
    resource "aws_iam_role_policy" "scanner" {
      name = "scanner"
      role = aws_iam_role.scanner.id
      policy = data.aws_iam_policy_document.scanner.json
    }
  read:
    aws_vpc.main:
      id: vpc-04c1e7b92d5a3f608
      arn: arn:aws:ec2:eu-west-1:481516234200:vpc/vpc-04c1e7b92d5a3f608
    aws_subnet.work:
      id: subnet-09e3b1a7c4d2f5068
    aws_security_group.work:
      id: sg-06f2d8a41b7c9e350
    aws_s3_bucket.inbox:
      id: kestrel-inbox
      arn: arn:aws:s3:::kestrel-inbox
    aws_iam_role.scanner:
      id: inbox-scanner
      arn: arn:aws:iam::481516234200:role/inbox-scanner
    aws_lambda_function.scanner:
      id: inbox-scanner
      arn: arn:aws:lambda:eu-west-1:481516234200:function:inbox-scanner
      version: $LATEST
      architectures:
      - x86_64
      last_modified: 2026-11-02T10:15:00.000+0000
      invoke_arn: arn:aws:apigateway:eu-west-1:lambda:path/2015-03-31/functions/arn:aws:lambda:eu-west-1:481516234200:function:inbox-scanner/invocations
    aws_iam_role_policy.scanner:
      id: inbox-scanner:scanner
  edits:
  - |
    resource "aws_s3_access_point" "inbox" {
      name = "inbox-scanner"
      bucket = aws_s3_bucket.inbox.id
      vpc_configuration {
        vpc_id = aws_vpc.main.id
      }
    }
  - |2
      timeout = 30
     ->   timeout = 30
      file_system_config {
        arn = aws_s3_access_point.inbox.arn
        local_mount_path = "/mnt/inbox"
      }
  - '"arn:aws:s3:::kestrel-inbox/*"] -> "arn:aws:s3:::kestrel-inbox/*", aws_s3_access_point.inbox.arn, "${aws_s3_access_point.inbox.arn}/object/*"]'
  twin:
  - |
    resource "aws_efs_file_system" "inbox" {
      encrypted = true
    }
    resource "aws_efs_mount_target" "inbox" {
      file_system_id = aws_efs_file_system.inbox.id
      subnet_id = aws_subnet.work.id
      security_groups = [aws_security_group.work.id]
    }
    resource "aws_efs_access_point" "inbox" {
      file_system_id = aws_efs_mount_target.inbox.file_system_id
    }
  - |2
      timeout = 30
     ->   timeout = 30
      file_system_config {
        arn = aws_efs_access_point.inbox.arn
        local_mount_path = "/mnt/inbox"
      }
  - '"ec2:DescribeSubnets" -> "ec2:DescribeSubnets", "elasticfilesystem:ClientMount", "elasticfilesystem:ClientWrite"'
- name: moved-block-misses-renamed-record
  what: A DNS record gets a new address and its moved block names addresses that do not exist (the original left out the module), so the record is deleted
    and created at once
  source: NHSDigital/national-document-repository-infrastructure e3d1a60b, reverted in e612b552, redone in 62fabdfb
  about:
  - aws_route53_record.ui
  - aws_route53_record.ui_cname
  - aws_route53_record.ui_cname[0]
  broke: apply
  inferred: true
  knowledge: plan
  account:
  - type: aws_route53_zone
    name: Z04417291KQ8WD3MPX7TB
    domain: kestrel.example.org
  - type: aws_subnet
    name: subnet-0b52c8e1f7a49d306
  - type: aws_subnet
    name: subnet-0d71a3f9c2e6b8405
  before: |
    resource "aws_lb" "ui" {
      name = "stage-ui"
      subnets = ["subnet-0b52c8e1f7a49d306", "subnet-0d71a3f9c2e6b8405"]
    }
    resource "aws_route53_record" "ui" {
      zone_id = "Z04417291KQ8WD3MPX7TB"
      name = "stage"
      type = "CNAME"
      ttl = 120
      records = [aws_lb.ui.dns_name]
    }
  read:
    aws_lb.ui:
      id: arn:aws:elasticloadbalancing:eu-west-1:481516234200:loadbalancer/app/stage-ui/5d1c0b7e9a3f2468
      arn: arn:aws:elasticloadbalancing:eu-west-1:481516234200:loadbalancer/app/stage-ui/5d1c0b7e9a3f2468
      dns_name: stage-ui-1804467312.eu-west-1.elb.amazonaws.com
      zone_id: Z32O12XQLNTSW2
    aws_route53_record.ui:
      id: Z04417291KQ8WD3MPX7TB_stage_CNAME
      fqdn: stage.kestrel.example.org
  edits:
  - resource "aws_route53_record" "ui" { -> resource "aws_route53_record" "ui_cname" {;   count = 1
  - |
    moved {
      from = aws_route53_record.site
      to   = aws_route53_record.site_cname[0]
    }
  twin:
  - resource "aws_route53_record" "ui" { -> resource "aws_route53_record" "ui_cname" {;   count = 1
  - |
    moved {
      from = aws_route53_record.ui
      to   = aws_route53_record.ui_cname[0]
    }
- name: integration-does-not-wait-for-method
  what: A new API integration names its method as a text and does not depend on it, so it can be created before the method exists
  source: NHSDigital/national-document-repository-infrastructure 59bae8b9, fixed in ec59d03c
  about:
  - aws_api_gateway_integration.progress
  broke: apply
  inferred: true
  knowledge: plan
  account:
  - type: aws_s3_bucket
    name: kestrel-builds
  - type: aws_s3_object
    name: claim-progress.zip
    bucket: kestrel-builds
  before: |
    resource "aws_api_gateway_rest_api" "claims" {
      name = "claims"
    }
  read:
    aws_api_gateway_rest_api.claims:
      id: p8m2t6w4cd
      root_resource_id: r5n1y7u3ef
      execution_arn: arn:aws:execute-api:eu-west-1:481516234200:p8m2t6w4cd
  edits:
  - |
    resource "aws_api_gateway_resource" "progress" {
      rest_api_id = aws_api_gateway_rest_api.claims.id
      parent_id = aws_api_gateway_rest_api.claims.root_resource_id
      path_part = "progress"
    }
    resource "aws_api_gateway_method" "progress" {
      rest_api_id = aws_api_gateway_rest_api.claims.id
      resource_id = aws_api_gateway_resource.progress.id
      http_method = "GET"
      authorization = "AWS_IAM"
    }
    data "aws_iam_policy_document" "progress_trust" {
      statement {
        actions = ["sts:AssumeRole"]
        principals {
          type = "Service"
          identifiers = ["lambda.amazonaws.com"]
        }
      }
    }
    resource "aws_iam_role" "progress" {
      name = "claim-progress"
      assume_role_policy = data.aws_iam_policy_document.progress_trust.json
    }
    resource "aws_lambda_function" "progress" {
      function_name = "claim-progress"
      role = aws_iam_role.progress.arn
      runtime = "python3.13"
      handler = "app.handle"
      s3_bucket = "kestrel-builds"
      s3_key = "claim-progress.zip"
      timeout = 30
    }
    resource "aws_api_gateway_integration" "progress" {
      rest_api_id = aws_api_gateway_rest_api.claims.id
      resource_id = aws_api_gateway_resource.progress.id
      http_method = "GET"
      integration_http_method = "POST"
      type = "AWS_PROXY"
      uri = aws_lambda_function.progress.invoke_arn
    }
    resource "aws_lambda_permission" "progress" {
      statement_id = "progress"
      action = "lambda:InvokeFunction"
      function_name = aws_lambda_function.progress.function_name
      principal = "apigateway.amazonaws.com"
      source_arn = "${aws_api_gateway_rest_api.claims.execution_arn}/*/*"
    }
  twin:
  - |
    resource "aws_api_gateway_resource" "progress" {
      rest_api_id = aws_api_gateway_rest_api.claims.id
      parent_id = aws_api_gateway_rest_api.claims.root_resource_id
      path_part = "progress"
    }
    resource "aws_api_gateway_method" "progress" {
      rest_api_id = aws_api_gateway_rest_api.claims.id
      resource_id = aws_api_gateway_resource.progress.id
      http_method = "GET"
      authorization = "AWS_IAM"
    }
    data "aws_iam_policy_document" "progress_trust" {
      statement {
        actions = ["sts:AssumeRole"]
        principals {
          type = "Service"
          identifiers = ["lambda.amazonaws.com"]
        }
      }
    }
    resource "aws_iam_role" "progress" {
      name = "claim-progress"
      assume_role_policy = data.aws_iam_policy_document.progress_trust.json
    }
    resource "aws_lambda_function" "progress" {
      function_name = "claim-progress"
      role = aws_iam_role.progress.arn
      runtime = "python3.13"
      handler = "app.handle"
      s3_bucket = "kestrel-builds"
      s3_key = "claim-progress.zip"
      timeout = 30
    }
    resource "aws_api_gateway_integration" "progress" {
      rest_api_id = aws_api_gateway_rest_api.claims.id
      resource_id = aws_api_gateway_resource.progress.id
      http_method = "GET"
      integration_http_method = "POST"
      type = "AWS_PROXY"
      uri = aws_lambda_function.progress.invoke_arn
      depends_on = [aws_api_gateway_method.progress]
    }
    resource "aws_lambda_permission" "progress" {
      statement_id = "progress"
      action = "lambda:InvokeFunction"
      function_name = aws_lambda_function.progress.function_name
      principal = "apigateway.amazonaws.com"
      source_arn = "${aws_api_gateway_rest_api.claims.execution_arn}/*/*"
    }
- name: schedule-passes-empty-text-for-none
  what: A schedule passes an empty text where the function expects null for 'no organisation', so it looks in the wrong path
  source: umccr/infrastructure, fixed in 47abfb74
  about:
  - aws_scheduler_schedule.compact
  broke: runtime
  inferred: true
  knowledge: nowhere
  account:
  - type: aws_s3_bucket
    name: kestrel-builds
  - type: aws_s3_object
    name: compact-audit.zip
    bucket: kestrel-builds
  before: |
    resource "aws_s3_bucket" "audit" {
      bucket = "kestrel-audit"
    }
    data "aws_iam_policy_document" "compact_trust" {
      statement {
        actions = ["sts:AssumeRole"]
        principals {
          type = "Service"
          identifiers = ["lambda.amazonaws.com"]
        }
      }
    }
    resource "aws_iam_role" "compact" {
      name = "compact-audit"
      assume_role_policy = data.aws_iam_policy_document.compact_trust.json
    }
    resource "aws_lambda_function" "compact" {
      function_name = "compact-audit"
      role = aws_iam_role.compact.arn
      runtime = "python3.13"
      handler = "app.handle"
      s3_bucket = "kestrel-builds"
      s3_key = "compact-audit.zip"
      timeout = 30
    }
    data "aws_iam_policy_document" "compact" {
      statement {
        actions = ["s3:GetObject", "s3:PutObject", "s3:ListBucket"]
        resources = [aws_s3_bucket.audit.arn, "${aws_s3_bucket.audit.arn}/*"]
      }
    }
    resource "aws_iam_role_policy" "compact" {
      name = "compact"
      role = aws_iam_role.compact.id
      policy = data.aws_iam_policy_document.compact.json
    }
    data "aws_iam_policy_document" "timer_trust" {
      statement {
        actions = ["sts:AssumeRole"]
        principals {
          type = "Service"
          identifiers = ["scheduler.amazonaws.com"]
        }
      }
    }
    resource "aws_iam_role" "timer" {
      name = "compact-timer"
      assume_role_policy = data.aws_iam_policy_document.timer_trust.json
    }
    data "aws_iam_policy_document" "timer" {
      statement {
        actions = ["lambda:InvokeFunction"]
        resources = [aws_lambda_function.compact.arn]
      }
    }
    resource "aws_iam_role_policy" "timer" {
      name = "timer"
      role = aws_iam_role.timer.id
      policy = data.aws_iam_policy_document.timer.json
    }
  read:
    aws_s3_bucket.audit:
      id: kestrel-audit
      arn: arn:aws:s3:::kestrel-audit
    aws_iam_role.compact:
      id: compact-audit
      arn: arn:aws:iam::481516234200:role/compact-audit
    aws_lambda_function.compact:
      id: compact-audit
      arn: arn:aws:lambda:eu-west-1:481516234200:function:compact-audit
      version: $LATEST
      architectures:
      - x86_64
      last_modified: 2026-11-02T10:15:00.000+0000
      invoke_arn: arn:aws:apigateway:eu-west-1:lambda:path/2015-03-31/functions/arn:aws:lambda:eu-west-1:481516234200:function:compact-audit/invocations
    aws_iam_role_policy.compact:
      id: compact-audit:compact
    aws_iam_role.timer:
      id: compact-timer
      arn: arn:aws:iam::481516234200:role/compact-timer
    aws_iam_role_policy.timer:
      id: compact-timer:timer
  edits:
  - |
    resource "aws_scheduler_schedule" "compact" {
      name = "compact-audit-logs"
      schedule_expression = "cron(20 3 * * ? *)"
      flexible_time_window {
        mode = "OFF"
      }
      target {
        arn = aws_lambda_function.compact.arn
        role_arn = aws_iam_role.timer.arn
        input = jsonencode({ source = "s3://${aws_s3_bucket.audit.id}/", org = "", account = "481516234200" })
      }
    }
  twin:
  - |
    resource "aws_scheduler_schedule" "compact" {
      name = "compact-audit-logs"
      schedule_expression = "cron(20 3 * * ? *)"
      flexible_time_window {
        mode = "OFF"
      }
      target {
        arn = aws_lambda_function.compact.arn
        role_arn = aws_iam_role.timer.arn
        input = jsonencode({ source = "s3://${aws_s3_bucket.audit.id}/", org = null, account = "481516234200" })
      }
    }
- name: jsonencode-escapes-placeholders
  what: The input template of an event target is built with jsonencode, which escapes the angle brackets, so the placeholders are never filled in
  source: umccr/infrastructure e6feecf9, fixed in fdf0cbe5
  about:
  - aws_cloudwatch_event_target.chat
  broke: runtime
  inferred: true
  knowledge: plan
  account: []
  before: |
    resource "aws_sns_topic" "findings" {
      name = "findings"
    }
    data "aws_iam_policy_document" "findings" {
      statement {
        actions = ["sns:Publish"]
        resources = [aws_sns_topic.findings.arn]
        principals {
          type = "Service"
          identifiers = ["events.amazonaws.com"]
        }
      }
    }
    resource "aws_sns_topic_policy" "findings" {
      arn = aws_sns_topic.findings.arn
      policy = data.aws_iam_policy_document.findings.json
    }
    resource "aws_cloudwatch_event_rule" "findings" {
      name = "findings"
      event_pattern = jsonencode({ source = ["aws.access-analyzer"] })
    }
    resource "aws_cloudwatch_event_target" "chat" {
      rule = aws_cloudwatch_event_rule.findings.name
      arn = aws_sns_topic.findings.arn
      target_id = "chat"
    }
  read:
    aws_sns_topic.findings:
      id: arn:aws:sns:eu-west-1:481516234200:findings
      arn: arn:aws:sns:eu-west-1:481516234200:findings
    aws_sns_topic_policy.findings:
      id: arn:aws:sns:eu-west-1:481516234200:findings
    aws_cloudwatch_event_rule.findings:
      id: findings
      arn: arn:aws:events:eu-west-1:481516234200:rule/findings
    aws_cloudwatch_event_target.chat:
      id: findings-chat
  edits:
  - |2
      target_id = "chat"
     ->   target_id = "chat"
      input_transformer {
        input_paths = { finding = "$.detail.id", thing = "$.detail.resource" }
        input_template = jsonencode({ version = "1.0", source = "custom", content = { description = "Finding <finding> about <thing>" } })
      }
  twin:
  - |2
      target_id = "chat"
     ->   target_id = "chat"
      input_transformer {
        input_paths = { finding = "$.detail.id", thing = "$.detail.resource" }
        input_template = "{\"version\":\"1.0\",\"source\":\"custom\",\"content\":{\"description\":\"Finding <finding> about <thing>\"}}"
      }
- name: gateway-endpoints-miss-database-routes
  what: Gateway endpoints are attached to the empty list of a tier that the VPC does not have, in place of the database tier, which is left without a way
    to S3 and DynamoDB
  source: umccr/infrastructure 631f2b3c, fixed in 8353c608
  about:
  - aws_vpc_endpoint.s3
  - aws_vpc_endpoint.dynamodb
  broke: runtime
  inferred: false
  knowledge: files
  account:
  - type: aws_vpc_endpoint_service
    name: com.amazonaws.eu-west-1.s3
  - type: aws_vpc_endpoint_service
    name: com.amazonaws.eu-west-1.dynamodb
  before: |
    resource "aws_vpc" "main" {
      cidr_block = "10.42.0.0/16"
    }
    resource "aws_subnet" "public" {
      vpc_id = aws_vpc.main.id
      cidr_block = "10.42.0.0/24"
    }
    resource "aws_route_table" "public" {
      vpc_id = aws_vpc.main.id
    }
    resource "aws_route_table_association" "public" {
      subnet_id = aws_subnet.public.id
      route_table_id = aws_route_table.public.id
    }
    resource "aws_subnet" "private" {
      vpc_id = aws_vpc.main.id
      cidr_block = "10.42.1.0/24"
    }
    resource "aws_route_table" "private" {
      vpc_id = aws_vpc.main.id
    }
    resource "aws_route_table_association" "private" {
      subnet_id = aws_subnet.private.id
      route_table_id = aws_route_table.private.id
    }
    resource "aws_subnet" "data" {
      vpc_id = aws_vpc.main.id
      cidr_block = "10.42.2.0/24"
    }
    resource "aws_route_table" "data" {
      vpc_id = aws_vpc.main.id
    }
    resource "aws_route_table_association" "data" {
      subnet_id = aws_subnet.data.id
      route_table_id = aws_route_table.data.id
    }
  read:
    aws_vpc.main:
      id: vpc-04c1e7b92d5a3f608
    aws_subnet.public:
      id: subnet-01c7e2a95b3d1f640
    aws_route_table.public:
      id: rtb-03a9c5e17b2d4f860
    aws_route_table_association.public:
      id: rtbassoc-01f4b8d26c9a3e571
    aws_subnet.private:
      id: subnet-02c7e2a95b3d1f640
    aws_route_table.private:
      id: rtb-04a9c5e17b2d4f860
    aws_route_table_association.private:
      id: rtbassoc-02f4b8d26c9a3e571
    aws_subnet.data:
      id: subnet-03c7e2a95b3d1f640
    aws_route_table.data:
      id: rtb-05a9c5e17b2d4f860
    aws_route_table_association.data:
      id: rtbassoc-03f4b8d26c9a3e571
  edits:
  - |
    resource "aws_vpc_endpoint" "s3" {
      vpc_id = aws_vpc.main.id
      service_name = "com.amazonaws.eu-west-1.s3"
      vpc_endpoint_type = "Gateway"
      route_table_ids = [aws_route_table.private.id, aws_route_table.public.id]
    }
    resource "aws_vpc_endpoint" "dynamodb" {
      vpc_id = aws_vpc.main.id
      service_name = "com.amazonaws.eu-west-1.dynamodb"
      vpc_endpoint_type = "Gateway"
      route_table_ids = [aws_route_table.private.id, aws_route_table.public.id]
    }
  twin:
  - |
    resource "aws_vpc_endpoint" "s3" {
      vpc_id = aws_vpc.main.id
      service_name = "com.amazonaws.eu-west-1.s3"
      vpc_endpoint_type = "Gateway"
      route_table_ids = [aws_route_table.data.id, aws_route_table.private.id, aws_route_table.public.id]
    }
    resource "aws_vpc_endpoint" "dynamodb" {
      vpc_id = aws_vpc.main.id
      service_name = "com.amazonaws.eu-west-1.dynamodb"
      vpc_endpoint_type = "Gateway"
      route_table_ids = [aws_route_table.data.id, aws_route_table.private.id, aws_route_table.public.id]
    }
- name: bucket-policy-spells-bucket-differently
  what: A bucket policy now builds its bucket's ARN from a namespace with an underscore, which the real name lacks, so S3 refuses the resource
  source: usdigitalresponse/grants-ingest 65eb338, fixed in f5066bb
  about:
  - aws_s3_bucket_policy.mail
  broke: apply
  inferred: false
  knowledge: plan
  account: []
  before: |
    resource "aws_s3_bucket" "mail" {
      bucket = "pricefeed-mail-481516234200"
    }
    data "aws_iam_policy_document" "mail" {
      statement {
        actions = ["s3:PutObject"]
        resources = ["${aws_s3_bucket.mail.arn}/in/*"]
        principals {
          type = "Service"
          identifiers = ["ses.amazonaws.com"]
        }
        condition {
          test = "StringEquals"
          variable = "AWS:SourceAccount"
          values = ["481516234200"]
        }
      }
    }
    resource "aws_s3_bucket_policy" "mail" {
      bucket = aws_s3_bucket.mail.id
      policy = data.aws_iam_policy_document.mail.json
    }
  read:
    aws_s3_bucket.mail:
      id: pricefeed-mail-481516234200
      arn: arn:aws:s3:::pricefeed-mail-481516234200
    aws_s3_bucket_policy.mail:
      id: pricefeed-mail-481516234200
  edits:
  - '"${aws_s3_bucket.mail.arn}/in/*" -> "arn:aws:s3:::price_feed-mail-481516234200/in/*"'
  twin:
  - '"${aws_s3_bucket.mail.arn}/in/*" -> "arn:aws:s3:::pricefeed-mail-481516234200/in/*"'
- name: queue-consumer-may-only-receive
  what: A new function is mapped to a queue, but its role may only receive messages, so Lambda refuses the mapping
  source: usdigitalresponse/grants-ingest 2801783, fixed in 6a712f3
  about:
  - aws_lambda_event_source_mapping.fetch
  - aws_iam_role_policy.fetch
  broke: apply
  inferred: false
  knowledge: plan
  account:
  - type: aws_s3_bucket
    name: kestrel-builds
  - type: aws_s3_object
    name: fetch-sheets.zip
    bucket: kestrel-builds
  before: |
    resource "aws_sqs_queue" "jobs" {
      name = "sheet-jobs"
      visibility_timeout_seconds = 600
    }
  read:
    aws_sqs_queue.jobs:
      id: https://sqs.eu-west-1.amazonaws.com/481516234200/sheet-jobs
      url: https://sqs.eu-west-1.amazonaws.com/481516234200/sheet-jobs
      arn: arn:aws:sqs:eu-west-1:481516234200:sheet-jobs
  edits:
  - |
    data "aws_iam_policy_document" "fetch_trust" {
      statement {
        actions = ["sts:AssumeRole"]
        principals {
          type = "Service"
          identifiers = ["lambda.amazonaws.com"]
        }
      }
    }
    resource "aws_iam_role" "fetch" {
      name = "fetch-sheets"
      assume_role_policy = data.aws_iam_policy_document.fetch_trust.json
    }
    resource "aws_lambda_function" "fetch" {
      function_name = "fetch-sheets"
      role = aws_iam_role.fetch.arn
      runtime = "python3.13"
      handler = "app.handle"
      s3_bucket = "kestrel-builds"
      s3_key = "fetch-sheets.zip"
      timeout = 30
    }
    data "aws_iam_policy_document" "fetch" {
      statement {
        actions = ["sqs:ReceiveMessage"]
        resources = ["arn:aws:sqs:eu-west-1:481516234200:sheet-jobs"]
      }
    }
    resource "aws_iam_role_policy" "fetch" {
      name = "fetch"
      role = aws_iam_role.fetch.id
      policy = data.aws_iam_policy_document.fetch.json
    }
    resource "aws_lambda_event_source_mapping" "fetch" {
      function_name = aws_lambda_function.fetch.arn
      event_source_arn = "arn:aws:sqs:eu-west-1:481516234200:sheet-jobs"
      batch_size = 2
    }
  twin:
  - |
    data "aws_iam_policy_document" "fetch_trust" {
      statement {
        actions = ["sts:AssumeRole"]
        principals {
          type = "Service"
          identifiers = ["lambda.amazonaws.com"]
        }
      }
    }
    resource "aws_iam_role" "fetch" {
      name = "fetch-sheets"
      assume_role_policy = data.aws_iam_policy_document.fetch_trust.json
    }
    resource "aws_lambda_function" "fetch" {
      function_name = "fetch-sheets"
      role = aws_iam_role.fetch.arn
      runtime = "python3.13"
      handler = "app.handle"
      s3_bucket = "kestrel-builds"
      s3_key = "fetch-sheets.zip"
      timeout = 30
    }
    data "aws_iam_policy_document" "fetch" {
      statement {
        actions = ["sqs:ReceiveMessage", "sqs:DeleteMessage", "sqs:GetQueueAttributes"]
        resources = ["arn:aws:sqs:eu-west-1:481516234200:sheet-jobs"]
      }
    }
    resource "aws_iam_role_policy" "fetch" {
      name = "fetch"
      role = aws_iam_role.fetch.id
      policy = data.aws_iam_policy_document.fetch.json
    }
    resource "aws_lambda_event_source_mapping" "fetch" {
      function_name = aws_lambda_function.fetch.arn
      event_source_arn = "arn:aws:sqs:eu-west-1:481516234200:sheet-jobs"
      batch_size = 2
    }
