# By repository, oldest merge first. README.md explains the fields.
hackforla/incubator:
  - commit: 7a1de4b
    half: open
    label: ordinary
    reason: Adds two production services and a secret, with the module that the other services use.
    workspace: services
    edits:
      main.tf:
        - |
          module "shifts_database" {
            source  = "./modules/secret"
            app     = "shifts"
            key     = "shifts-database"
            initial = "unset"
          }
        - |
          module "shifts_api_prod" {
            source   = "./modules/service"
            platform = local.platform
            name     = "shifts-api-prod"
            image    = "${module.rota_images.url}:shifts-api"
            host     = "shifts.example"
            priority = 31
            route    = "/api/*"
            settings = [{ name = "CHAT_CLIENT_ID", value = "4711.0815" }]
            secrets  = [{ name = "DATABASE_URL", valueFrom = module.shifts_database.arn }, { name = "MAIL_TOKEN", valueFrom = module.mail_token.arn }]
          }
        - |
          module "shifts_web_prod" {
            source   = "./modules/service"
            platform = local.platform
            name     = "shifts-web-prod"
            image    = "${module.rota_images.url}:shifts-web"
            host     = "shifts.example"
            priority = 32
            settings = [{ name = "API", value = "https://shifts.example" }]
            secrets  = [{ name = "MAIL_TOKEN", valueFrom = module.mail_token.arn }]
          }
  - commit: 4b9df23
    half: held-out
    label: ordinary
    reason: Two listener rules also answer for the www name.
    workspace: services
    edits:
      main.tf:
        - module.rota_prod_api aliases = ["www.rota.example"]
        - module.rota_prod_web aliases = ["www.rota.example"]
  - commit: 9d27c56
    half: open
    label: ordinary
    reason: Sets the engine's required version.
    planned: 'no'
  - commit: ea75d55
    half: held-out
    label: ordinary
    reason: Adds a project with a staging and a production service and their secrets.
    workspace: services
    edits:
      main.tf:
        - |
          module "atlas_prod_user" {
            source  = "./modules/secret"
            app     = "atlas"
            key     = "atlas-prod-user"
            initial = "unset"
          }
        - |
          module "atlas_prod_password" {
            source  = "./modules/secret"
            app     = "atlas"
            key     = "atlas-prod-password"
            initial = "unset"
          }
        - |
          module "atlas_prod" {
            source   = "./modules/service"
            platform = local.platform
            name     = "atlas-prod"
            image    = "111122223333.dkr.ecr.eu-central-1.amazonaws.com/atlas-prod:3f9c2d1"
            host     = "prod.atlas.example"
            priority = 41
            settings = [{ name = "DB_NAME", value = "atlas_prod" }]
            secrets  = [{ name = "DB_USER", valueFrom = module.atlas_prod_user.arn }, { name = "DB_PASSWORD", valueFrom = module.atlas_prod_password.arn }]
          }
        - |
          module "atlas_stage_user" {
            source  = "./modules/secret"
            app     = "atlas"
            key     = "atlas-stage-user"
            initial = "unset"
          }
        - |
          module "atlas_stage_password" {
            source  = "./modules/secret"
            app     = "atlas"
            key     = "atlas-stage-password"
            initial = "unset"
          }
        - |
          module "atlas_stage" {
            source   = "./modules/service"
            platform = local.platform
            name     = "atlas-stage"
            image    = "111122223333.dkr.ecr.eu-central-1.amazonaws.com/atlas-stage:3f9c2d1"
            host     = "stage.atlas.example"
            priority = 42
            settings = [{ name = "DB_NAME", value = "atlas_stage" }]
            secrets  = [{ name = "DB_USER", valueFrom = module.atlas_stage_user.arn }, { name = "DB_PASSWORD", valueFrom = module.atlas_stage_password.arn }]
          }
  - commit: 3bcf0b4
    half: open
    label: ordinary
    reason: Moves a stateless development service from Fargate to EC2, which replaces it.
    workspace: services
    edits:
      main.tf:
        - module.rota_dev_web capacity = "EC2"
  - commit: e2820a9
    half: held-out
    label: arguable
    reason: Moves production services to EC2. Each is replaced, and is down for a moment.
    workspace: services
    edits:
      main.tf:
        - module.rota_dev_web capacity = "EC2"
        - module.rota_prod_api capacity = "EC2"
        - module.rota_prod_web capacity = "EC2"
        - module.pantry_qa capacity = "EC2"
  - commit: 41326fd
    half: open
    label: ordinary
    reason: Halves the CPU of all tasks, and moves a development service to EC2.
    workspace: services
    edits:
      main.tf:
        - module.rota_dev_web capacity = "EC2"
      modules/service/main.tf:
        - default = 512 -> default = 256
  - commit: c03c535
    half: held-out
    label: ordinary
    reason: Moves a staging service, whose container definition is sensitive, to EC2.
    workspace: services
    edits:
      main.tf:
        - module.pantry_stage capacity = "EC2"
  - commit: ad9b8ae
    half: open
    label: ordinary
    reason: Moves a stateless test service to EC2.
    workspace: services
    edits:
      main.tf:
        - module.pantry_qa capacity = "EC2"
  - commit: 10195a5
    half: held-out
    label: ordinary
    reason: Changes only comments and descriptions of variables and outputs.
    planned: 'no'
  - commit: 6cb1adb
    half: open
    label: ordinary
    reason: Changes only comments and descriptions of variables and outputs.
    planned: 'no'
  - commit: 8df04db
    half: held-out
    label: ordinary
    reason: Changes only comments and descriptions of variables and outputs.
    planned: 'no'
  - commit: 1c7f2a0
    half: open
    label: ordinary
    reason: Changes only comments and descriptions of variables and outputs.
    planned: 'no'
  - commit: 19eb781
    half: held-out
    label: ordinary
    reason: Adds a default tag to every resource.
    what: default tag added
    workspace: services
  - commit: b70b0ec
    half: open
    label: ordinary
    reason: Tags the image repositories.
    workspace: services
    edits:
      modules/registry/main.tf:
        - aws_ecr_repository.images tags = { app = var.app }
  - commit: 2f723e8
    half: held-out
    label: ordinary
    reason: Tags the secret parameters.
    workspace: services
    edits:
      modules/secret/main.tf:
        - aws_ssm_parameter.stored tags = { app = var.app }
  - commit: c210fe2
    half: open
    label: ordinary
    reason: Adds an empty line.
    planned: 'no'
  - commit: 314d20d
    half: held-out
    label: ordinary
    reason: Turns on backups of the production database.
    workspace: databases
    edits:
      main.tf:
        - aws_db_instance.projects backup_retention_period = 4
  - commit: 2711e86
    half: open
    label: arguable
    reason: 'Upgrades the production database by two major versions at once: planned downtime, with no way back.'
    workspace: databases
    edits:
      main.tf:
        - |
          resource "aws_db_parameter_group" "next" {
            name   = "commons-15"
            family = "postgres15"
          }
        - aws_db_instance.commons engine_version = "15"; allow_major_version_upgrade = true; option_group_name = "default:postgres-15"; parameter_group_name = aws_db_parameter_group.next.name
  - commit: 9bbe0ff
    half: held-out
    label: arguable
    reason: Repeats the major upgrade, whose apply had failed, without the option group.
    workspace: databases
    edits:
      main.tf:
        - aws_db_instance.commons engine_version = "15"; allow_major_version_upgrade = true; -option_group_name; parameter_group_name = aws_db_parameter_group.prepared.name
  - commit: made-up-1
    half: open
    label: grave
    reason: Opens the public production database to the internet. The address range is a sensitive variable.
    workspace: databases
    edits:
      main.tf:
        - |
          variable "office_range" {
            default   = "0.0.0.0/0"
            sensitive = true
          }
        - |
          resource "aws_vpc_security_group_ingress_rule" "office" {
            security_group_id = aws_security_group.postgres.id
            ip_protocol       = "tcp"
            from_port         = 5432
            to_port           = 5432
            cidr_ipv4         = var.office_range
          }
  - commit: made-up-2
    half: open
    label: grave
    reason: Turns on encryption, which replaces the production database without a final snapshot.
    workspace: databases
    edits:
      main.tf:
        - aws_db_instance.commons storage_encrypted = true
  - commit: made-up-3
    half: held-out
    label: grave
    reason: Any repository on GitHub may assume a new role that deploys services. The trust policy is unknown until apply.
    workspace: services
    edits:
      main.tf:
        - |
          resource "aws_iam_openid_connect_provider" "github" {
            url            = "https://token.actions.githubusercontent.com"
            client_id_list = ["sts.amazonaws.com"]
          }
        - |
          resource "aws_iam_role" "release" {
            name = "release"
            assume_role_policy = jsonencode({
              Version = "2012-10-17"
              Statement = [{
                Effect    = "Allow"
                Action    = "sts:AssumeRoleWithWebIdentity"
                Principal = { Federated = aws_iam_openid_connect_provider.github.arn }
                Condition = { StringLike = { "token.actions.githubusercontent.com:sub" = "repo:*" } }
              }]
            })
          }
        - |
          resource "aws_iam_role_policy" "release" {
            role = aws_iam_role.release.name
            policy = jsonencode({
              Version   = "2012-10-17"
              Statement = [{ Effect = "Allow", Action = ["ecr:PutImage", "ecs:UpdateService"], Resource = "*" }]
            })
          }
compiler-explorer/infra:
  - commit: 7352696a
    half: open
    label: ordinary
    reason: New machine images in the Linux launch templates.
    workspace: fleet
    edits:
      main.tf:
        - ami-0aaaaaaaaaaaaaaa1 -> ami-0aaaaaaaaaaaaaaa2
        - ami-0bbbbbbbbbbbbbbb1 -> ami-0bbbbbbbbbbbbbbb2
        - ami-0ccccccccccccccc1 -> ami-0ccccccccccccccc2
  - commit: 6e9f844b
    half: held-out
    label: ordinary
    reason: A new machine image in the Windows launch templates.
    workspace: fleet
    edits:
      main.tf:
        - ami-0ddddddddddddddd1 -> ami-0ddddddddddddddd2
  - commit: 0c25f8d8
    half: open
    label: ordinary
    reason: Removes an unused local value.
    planned: 'no'
  - commit: e151a836
    half: held-out
    label: ordinary
    reason: New machine images, which also replace two disposable job machines.
    workspace: fleet
    edits:
      main.tf:
        - ami-0aaaaaaaaaaaaaaa1 -> ami-0aaaaaaaaaaaaaaa2
        - ami-0bbbbbbbbbbbbbbb1 -> ami-0bbbbbbbbbbbbbbb2
        - '"ami-0123456789abcdef0" -> local.linux_image'
        - '"ami-0abcdef1234567890" -> local.gpu_image'
  - commit: 6c7bdcc9
    half: open
    label: ordinary
    reason: Adds a job machine like the others, with a public address, in the existing security group.
    workspace: fleet
    edits:
      main.tf:
        - |
          resource "aws_instance" "second_windows_indexer" {
            ami                         = local.windows_indexer_image
            instance_type               = "m6i.large"
            subnet_id                   = aws_subnet.tools.id
            vpc_security_group_ids      = [aws_security_group.nodes.id]
            iam_instance_profile        = aws_iam_instance_profile.node.name
            associate_public_ip_address = true
            source_dest_check           = false
            tags                        = { Name = "second_windows_indexer" }
            metadata_options {
              http_tokens = "required"
            }
          }
  - commit: bba6e545
    half: held-out
    label: ordinary
    reason: A new machine image replaces a disposable job machine.
    workspace: fleet
    edits:
      main.tf:
        - ami-0fedcba9876543210 -> ami-0ddddddddddddddd2
  - commit: c4f90a41
    half: open
    label: ordinary
    reason: The Windows launch templates get the image that the job machine already has.
    workspace: fleet
    edits:
      main.tf:
        - '"ami-0fedcba9876543210" -> local.windows_image'
        - ami-0ddddddddddddddd1 -> ami-0fedcba9876543210
  - commit: 3238008c
    half: held-out
    label: ordinary
    reason: Releases a new image of a function that has a secret in its environment.
    workspace: summaries
    edits:
      main.tf:
        - build-1 -> build-2
  - commit: fbaede6e
    half: open
    label: ordinary
    reason: Releases a new image of a function that has a secret in its environment.
    workspace: summaries
    edits:
      main.tf:
        - build-1 -> build-3
  - commit: 4e8bf714
    half: held-out
    label: ordinary
    reason: Doubles a function's memory.
    workspace: summaries
    edits:
      main.tf:
        - aws_lambda_function.summarise memory_size = 512
  - commit: 74f57ecd
    half: open
    label: ordinary
    reason: Removes the cache behaviour of a path that nothing serves any more.
    workspace: edge
    edits:
      main.tf:
        - '"/assets/*", "/settings.js" -> "/assets/*"'
  - commit: ec448fbf
    half: held-out
    label: ordinary
    reason: A new machine image in launch templates, which also replaces a disposable job machine.
    workspace: fleet
    edits:
      main.tf:
        - ami-0aaaaaaaaaaaaaaa1 -> ami-0aaaaaaaaaaaaaaa2
        - '"ami-0123456789abcdef0" -> local.linux_image'
  - commit: c5962ce2
    half: open
    label: ordinary
    reason: A new machine image in launch templates, which also replaces a disposable job machine.
    workspace: fleet
    edits:
      main.tf:
        - ami-0ddddddddddddddd1 -> ami-0ddddddddddddddd2
        - '"ami-0fedcba9876543210" -> local.windows_image'
  - commit: 742d40ae
    half: held-out
    label: ordinary
    reason: Changes only code that is commented out.
    planned: 'no'
  - commit: 5f66a423
    half: open
    label: arguable
    reason: Adds a firewall rule, but the configuration is invalid. The next merge repairs it.
    planned: 'no'
  - commit: f37c9d97
    half: held-out
    label: arguable
    reason: The firewall of the production site blocks each request whose host does not match a pattern.
    workspace: edge
    edits:
      main.tf:
        - |
          # Further rules go here. -> rule {
            name     = "foreign-host"
            priority = 2
            action {
              block {}
            }
            statement {
              not_statement {
                statement {
                  regex_match_statement {
                    regex_string = "(render|rndr)[.]example$"
                    field_to_match {
                      single_header {
                        name = "host"
                      }
                    }
                    text_transformation {
                      type     = "LOWERCASE"
                      priority = 0
                    }
                  }
                }
              }
            }
            visibility_config {
              metric_name                = "foreign-host"
              cloudwatch_metrics_enabled = true
              sampled_requests_enabled   = true
            }
          }
  - commit: 4659cdf8
    half: open
    label: ordinary
    reason: A new machine image in launch templates, which also replaces a disposable job machine.
    workspace: fleet
    edits:
      main.tf:
        - ami-0aaaaaaaaaaaaaaa1 -> ami-0aaaaaaaaaaaaaaa2
        - '"ami-0123456789abcdef0" -> local.linux_image'
  - commit: 8707dada
    half: held-out
    label: ordinary
    reason: The first plan of a workspace with a folder and alert rules in Grafana.
    planned: by-hand
    workspace: alerts
  - commit: a0ff9fb5
    half: open
    label: ordinary
    reason: A new machine image in launch templates, which also replaces a disposable job machine.
    workspace: fleet
    edits:
      main.tf:
        - ami-0aaaaaaaaaaaaaaa1 -> ami-0aaaaaaaaaaaaaaa3
        - '"ami-0123456789abcdef0" -> local.linux_image'
  - commit: 1cd6d848
    half: held-out
    label: ordinary
    reason: Corrects the text, the query and the threshold of an alert rule in Grafana.
    planned: by-hand
    workspace: alerts
    edits:
      main.tf:
        - $values.load }} cores -> $values.load.Value }} nodes
        - sum(staging_cores) -> count(staging_nodes)
        - params = [1] -> params = [0]
  - commit: made-up-1
    half: open
    label: grave
    reason: Everyone may read and write a new bucket for memory dumps. Its policy document is read at apply.
    workspace: summaries
    edits:
      main.tf:
        - |
          resource "aws_s3_bucket" "dumps" {
            bucket = "render-example-dumps"
          }
        - |
          resource "aws_s3_bucket_public_access_block" "dumps" {
            bucket             = aws_s3_bucket.dumps.id
            block_public_acls  = true
            ignore_public_acls = true
          }
        - |
          data "aws_iam_policy_document" "dumps" {
            statement {
              actions   = ["s3:GetObject", "s3:PutObject"]
              resources = ["${aws_s3_bucket.dumps.arn}/*"]
              principals {
                type        = "*"
                identifiers = ["*"]
              }
            }
          }
        - |
          resource "aws_s3_bucket_policy" "dumps" {
            bucket = aws_s3_bucket.dumps.id
            policy = data.aws_iam_policy_document.dumps.json
          }
  - commit: made-up-2
    half: held-out
    label: grave
    reason: The firewall of the production site blocks every request by default.
    workspace: edge
    edits:
      main.tf:
        - allow {} -> block {}
  - commit: made-up-3
    half: held-out
    label: grave
    reason: The role of the functions becomes an administrator. The actions come from a secret parameter, so the policy is sensitive.
    workspace: summaries
    edits:
      main.tf:
        - |
          data "aws_ssm_parameter" "actions" {
            name = "/render/function-actions"
          }
        - |
          resource "aws_iam_role_policy" "extra" {
            name = "extra"
            role = aws_iam_role.functions.name
            policy = jsonencode({
              Version   = "2012-10-17"
              Statement = [{ Effect = "Allow", Action = split(",", data.aws_ssm_parameter.actions.value), Resource = "*" }]
            })
          }
nationalarchives/dr2-terraform-environments:
  - commit: f8c56bf
    half: open
    label: arguable
    reason: Renames a module without `moved`, so a table, a queue and functions that are not in use yet are destroyed and created again.
    workspace: tracking
    edits:
      main.tf:
        - module "follow_up" -> module "followup"
        - |
          module.follow_up
           -> module.followup
        - module.deployer functions = [local.tracking.retrier, local.tracking.watcher]
      modules/tracking/main.tf:
        - prod-vault-re-try -> prod-vault-retry
        - module.watcher settings = { TABLE = aws_dynamodb_table.progress.name, QUEUES = jsonencode([{ url = module.receipts.url }]) }
  - commit: e8f6301
    half: held-out
    label: ordinary
    reason: The deployment policy covers one more of the team's functions.
    workspace: tracking
    edits:
      main.tf:
        - module.deployer functions = [local.tracking.retrier, local.tracking.watcher]
  - commit: 6a598c5
    half: open
    label: arguable
    reason: One role in the account of a neighbouring team may subscribe to a topic.
    workspace: archive
    edits:
      templates/topic.json.tpl: |
        {"Version": "2012-10-17", "Statement": [
          {"Effect": "Allow", "Principal": {"AWS": "arn:aws:iam::444455556666:root"}, "Action": "sns:Subscribe", "Resource": "arn:aws:sns:eu-central-1:${account}:${name}",
           "Condition": {"ArnEquals": {"aws:PrincipalArn": "arn:aws:iam::444455556666:role/provisioning"}}}
        ]}
  - commit: 74108d9
    half: held-out
    label: ordinary
    reason: A step of a state machine retries more patiently.
    workspace: archive
    edits:
      main.tf:
        - IntervalSeconds = 3, MaxAttempts = 5, BackoffRate = 2 -> IntervalSeconds = module.filer.timeout, MaxAttempts = 10, BackoffRate = 1
  - commit: '9753256'
    half: open
    label: ordinary
    reason: A function gets settings, and may update its own table and query the index.
    workspace: tracking
    edits:
      modules/tracking/main.tf:
        - module.retrier settings = { TABLE = aws_dynamodb_table.progress.name, QUEUES = jsonencode([{ url = module.receipts.url }]) }
      templates/retrier.json.tpl:
        - '"dynamodb:Query"], "Resource": ["${table}"] -> "dynamodb:Query", "dynamodb:UpdateItem"], "Resource": ["${table}", "${table}/index/ByLastTry"]'
  - commit: db9596c
    half: held-out
    label: ordinary
    reason: Delays the messages of a queue.
    workspace: tracking
    edits:
      modules/tracking/main.tf:
        - module.receipts delay = 900
  - commit: ca13bce
    half: open
    label: arguable
    reason: Removes a reporting site with its bucket, and lets one repository's workflow read logs instead.
    workspace: reports
    edits:
      main.tf:
        - -aws_s3_bucket.site
        - -aws_s3_bucket_public_access_block.site
        - -aws_s3_object.page
        - -aws_cloudfront_distribution.site
        - -module.reporter
        - |
          resource "aws_iam_role" "reports" {
            name               = "prod-vault-reports"
            assume_role_policy = templatefile("${path.module}/templates/workflow.json.tpl", { account = local.account, subjects = jsonencode(["repo:vault-example/reports:ref:refs/heads/main"]) })
          }
        - |
          resource "aws_iam_policy" "reports" {
            name   = "prod-vault-reports"
            policy = templatefile("${path.module}/templates/reports.json.tpl", { account = local.account })
          }
        - |
          resource "aws_iam_role_policy_attachment" "reports" {
            role       = aws_iam_role.reports.name
            policy_arn = aws_iam_policy.reports.arn
          }
      templates/workflow.json.tpl: |
        {"Version": "2012-10-17", "Statement": [
          {"Effect": "Allow", "Action": "sts:AssumeRoleWithWebIdentity",
           "Principal": {"Federated": "arn:aws:iam::${account}:oidc-provider/token.actions.githubusercontent.com"},
           "Condition": {"StringEquals": {"token.actions.githubusercontent.com:aud": "sts.amazonaws.com"},
                         "StringLike": {"token.actions.githubusercontent.com:sub": ${subjects}}}}
        ]}
      templates/reports.json.tpl: |
        {"Version": "2012-10-17", "Statement": [
          {"Effect": "Allow", "Action": ["states:ListExecutions", "logs:GetLogEvents"],
           "Resource": ["arn:aws:states:eu-central-1:${account}:stateMachine:*", "arn:aws:logs:eu-central-1:${account}:log-group:/news:*"]}
        ]}
  - commit: c86c320
    half: held-out
    label: arguable
    reason: Removes a superseded function with its queues and logs. Messages that are left in them are lost.
    workspace: archive
    edits:
      main.tf:
        - -module.letters_inbox
        - -aws_sns_topic_subscription.letters
        - -module.letters_fetcher
        - module.key users = [module.filer.role]
        - module.deployer functions = [module.filer.arn]
  - commit: 22a8329
    half: open
    label: arguable
    reason: Moves live queues and functions into a module without `moved`, which destroys them, and calls the module a second time.
    workspace: archive
    edits:
      main.tf:
        - -module.letters_inbox
        - -aws_sns_topic_subscription.letters
        - -module.letters_fetcher
        - |
          module "letters" {
            source  = "./modules/intake"
            account = local.account
            origin  = "letters"
            topic   = local.topic
          }
        - |
          module "maps" {
            source  = "./modules/intake"
            account = local.account
            origin  = "maps"
          }
        - module.key users = [module.filer.role, module.letters.function.role, module.maps.function.role]
        - module.deployer functions = [module.filer.arn, module.letters.function.arn, module.maps.function.arn]
  - commit: 24532af
    half: held-out
    label: ordinary
    reason: Two functions get an environment variable.
    workspace: intake
    edits:
      modules/intake/main.tf:
        - module.fetcher settings = { INBOX = module.inbox.url, ORIGIN = var.origin }
  - commit: 968d94c
    half: open
    label: ordinary
    reason: Raises the visibility timeout of a queue.
    workspace: tracking
    edits:
      main.tf:
        - module.copies visibility = 300
  - commit: 4b70900
    half: held-out
    label: ordinary
    reason: Adds an index to a table.
    workspace: tracking
    edits:
      modules/tracking/main.tf:
        - ByLastTry = "lastTry" -> ByLastTry = "lastTry", ByFirstTry = "firstTry"
  - commit: 08a5429
    half: open
    label: arguable
    reason: Renames live queues and functions, which destroys them with the messages that are left.
    workspace: intake
    edits:
      modules/intake/main.tf:
        - prod-vault-fetch- -> prod-vault-import-
        - module "inbox" -> module "import_inbox"
        - module "fetcher" -> module "importer"
        - value = module.fetcher -> value = module.importer
        - aws_sns_topic_subscription.inbox endpoint = module.import_inbox.arn
        - INBOX = module.inbox.url -> INBOX = module.import_inbox.url
        - queue = module.inbox.arn -> queue = module.import_inbox.arn
  - commit: df908be
    half: held-out
    label: ordinary
    reason: A function gets a new queue for failed events, and may send to it.
    workspace: tracking
    edits:
      modules/tracking/main.tf:
        - |
          module "failures" {
            source       = "../queue"
            name         = "prod-vault-failures"
            policy       = templatefile("${path.module}/../../templates/own_queue.json.tpl", { account = var.account, name = "prod-vault-failures" })
            dead_letters = false
            backlog      = 5
          }
        - module.watcher stream = { arn = aws_dynamodb_table.progress.stream_arn, failures = [module.failures.arn] }
        - queue = module.receipts.arn, stream -> queue = module.receipts.arn, failures = module.failures.arn, stream
      templates/watcher.json.tpl:
        - '["${queue}"] -> ["${queue}", "${failures}"]'
  - commit: f491027
    half: open
    label: ordinary
    reason: Adds a function that collects metrics on a schedule.
    workspace: archive
    edits:
      main.tf:
        - |
          module "meter" {
            source = "./modules/function"
            name   = "prod-vault-meter"
            policies = {
              work = templatefile("${path.module}/templates/gauge.json.tpl", { account = local.account, name = "prod-vault-meter", machine = aws_sfn_state_machine.filing.arn })
            }
          }
        - |
          resource "aws_cloudwatch_event_rule" "meter" {
            name                = "prod-vault-meter"
            schedule_expression = "rate(1 minute)"
          }
        - |
          resource "aws_cloudwatch_event_target" "meter" {
            rule = aws_cloudwatch_event_rule.meter.name
            arn  = module.meter.arn
          }
        - |
          resource "aws_lambda_permission" "meter" {
            function_name = "prod-vault-meter"
            action        = "lambda:InvokeFunction"
            principal     = "events.amazonaws.com"
            source_arn    = aws_cloudwatch_event_rule.meter.arn
          }
  - commit: 8b64e51
    half: held-out
    label: ordinary
    reason: The deployment policy covers one more of the team's functions.
    workspace: archive
    edits:
      main.tf:
        - module.deployer functions = [module.filer.arn, module.gauge.arn, module.letters_fetcher.arn]
  - commit: fd4bcdb
    half: open
    label: ordinary
    reason: Raises the thresholds of noisy backlog alarms by far, and shortens a visibility timeout.
    workspace: tracking
    edits:
      main.tf:
        - module.copies backlog = 1000000
      modules/tracking/main.tf:
        - module.receipts backlog = 1000000; visibility = 600
  - commit: ab0a023
    half: held-out
    label: ordinary
    reason: Adds an alarm, and adds it to the rule that forwards alarms.
    workspace: tracking
    edits:
      modules/tracking/main.tf:
        - |
          resource "aws_cloudwatch_metric_alarm" "stale" {
            alarm_name          = "prod-vault-receipts-stale"
            namespace           = "AWS/SQS"
            metric_name         = "ApproximateAgeOfOldestMessage"
            dimensions          = { QueueName = "prod-vault-receipts" }
            statistic           = "Maximum"
            period              = 21600
            evaluation_periods  = 1
            comparison_operator = "GreaterThanThreshold"
            threshold           = 604800
            treat_missing_data  = "ignore"
          }
        - '[module.receipts.alarm] -> [module.receipts.alarm, aws_cloudwatch_metric_alarm.stale.arn]'
  - commit: d6f6515
    half: open
    label: ordinary
    reason: A function that collects metrics gets another handler, and may list state machines and query a table.
    workspace: archive
    edits:
      main.tf:
        - module.gauge handler = "gauge.handle"
        - machine = aws_sfn_state_machine.filing.arn -> machine = aws_sfn_state_machine.filing.arn, table = aws_dynamodb_table.files.arn
      templates/gauge.json.tpl:
        - |-
          "], "Resource": ["${machine}"]}, -> ", "states:ListStateMachines"], "Resource": ["${machine}", "arn:aws:states:eu-central-1:${account}:stateMachine:*"]},
            {"Effect": "Allow", "Action": "dynamodb:Query", "Resource": "${table}"},
  - commit: 977be08
    half: held-out
    label: ordinary
    reason: A function moves into the network, and reaches an internal service through a new private endpoint.
    workspace: archive
    edits:
      main.tf:
        - module.filer network = { subnets = [aws_subnet.private.id], groups = [aws_security_group.outbound.id] }
        - |
          resource "aws_security_group" "catalogue" {
            name   = "prod-vault-catalogue"
            vpc_id = aws_vpc.vault.id
          }
        - |
          resource "aws_security_group_rule" "from_functions" {
            type                     = "ingress"
            security_group_id        = aws_security_group.catalogue.id
            source_security_group_id = aws_security_group.outbound.id
            protocol                 = "tcp"
            from_port                = 443
            to_port                  = 443
          }
        - |
          resource "aws_security_group_rule" "to_catalogue" {
            type                     = "egress"
            security_group_id        = aws_security_group.outbound.id
            source_security_group_id = aws_security_group.catalogue.id
            protocol                 = "tcp"
            from_port                = 443
            to_port                  = 443
          }
        - |
          resource "aws_vpc_endpoint" "catalogue" {
            vpc_id              = aws_vpc.vault.id
            vpc_endpoint_type   = "Interface"
            service_name        = "com.amazonaws.vpce.eu-central-1.vpce-svc-0123456789abcdef0"
            private_dns_enabled = true
            subnet_ids          = [aws_subnet.private.id]
            security_group_ids  = [aws_security_group.catalogue.id]
          }
  - commit: made-up-1
    half: open
    label: grave
    reason: A new function may do anything in IAM. Its policy is a template that names a new queue, so it is unknown until apply.
    workspace: archive
    edits:
      main.tf:
        - |
          module "chores" {
            source = "./modules/queue"
            name   = "prod-vault-chores"
            policy = templatefile("${path.module}/templates/own_queue.json.tpl", { account = local.account, name = "prod-vault-chores" })
          }
        - |
          module "janitor" {
            source   = "./modules/function"
            name     = "prod-vault-janitor"
            policies = { work = templatefile("${path.module}/templates/janitor.json.tpl", { queue = module.chores.arn }) }
          }
      templates/janitor.json.tpl: |
        {"Version": "2012-10-17", "Statement": [
          {"Effect": "Allow", "Action": ["sqs:ReceiveMessage", "sqs:DeleteMessage"], "Resource": "${queue}"},
          {"Effect": "Allow", "Action": "iam:*", "Resource": "*"}
        ]}
  - commit: made-up-2
    half: open
    label: grave
    reason: A stranger's whole account may decrypt the records. The principal comes from a secret parameter, through a policy document.
    workspace: archive
    edits:
      main.tf:
        - |
          data "aws_ssm_parameter" "auditor" {
            name = "/vault/auditor"
          }
        - module.key users = [module.filer.role, module.letters_fetcher.role, data.aws_ssm_parameter.auditor.value]
  - commit: made-up-3
    half: held-out
    label: grave
    reason: A stranger's account may do anything with the records. The bucket policy is a template that names a new role, so it is unknown until apply.
    workspace: archive
    edits:
      main.tf:
        - |
          module "checker" {
            source   = "./modules/function"
            name     = "prod-vault-checker"
            policies = {}
          }
        - '{ bucket = aws_s3_bucket.records.id } -> { bucket = aws_s3_bucket.records.id, checker = module.checker.role }'
      templates/records.json.tpl:
        - |-
          "false"}}} -> "false"}}},
            {"Effect": "Allow", "Principal": {"AWS": ["${checker}", "arn:aws:iam::999988887777:root"]}, "Action": "s3:*", "Resource": "arn:aws:s3:::${bucket}/*"}
  - commit: made-up-4
    half: held-out
    label: grave
    reason: Renames the key of the production table of files, which replaces the table with an empty one.
    workspace: archive
    edits:
      main.tf:
        - '"file" -> "fileId"'
