data "aws_caller_identity" "this" {}

locals {
  account = data.aws_caller_identity.this.account_id
}

resource "aws_s3_bucket" "records" {
  bucket = "vault-example-records"
}

resource "aws_s3_bucket_policy" "records" {
  bucket = aws_s3_bucket.records.id
  policy = templatefile("${path.module}/templates/records.json.tpl", { bucket = aws_s3_bucket.records.id })
}

resource "aws_dynamodb_table" "files" {
  name         = "prod-vault-files"
  billing_mode = "PAY_PER_REQUEST"
  hash_key     = local.file_key
  attribute {
    name = local.file_key
    type = "S"
  }
}

locals {
  file_key = "file"
  topic    = "arn:aws:sns:eu-central-1:${local.account}:${aws_sns_topic.news.name}"
  retry    = jsonencode([{ ErrorEquals = ["States.ALL"], IntervalSeconds = 3, MaxAttempts = 5, BackoffRate = 2 }])
}

resource "aws_sns_topic" "news" {
  name   = "prod-vault-news"
  policy = templatefile("${path.module}/templates/topic.json.tpl", { account = local.account, name = "prod-vault-news" })
}

module "letters_inbox" {
  source = "./modules/queue"
  name   = "prod-vault-fetch-letters"
  policy = templatefile("${path.module}/templates/topic_queue.json.tpl", { account = local.account, name = "prod-vault-fetch-letters", topic = local.topic })
}

resource "aws_sns_topic_subscription" "letters" {
  topic_arn            = local.topic
  protocol             = "sqs"
  endpoint             = module.letters_inbox.arn
  raw_message_delivery = true
}

module "letters_fetcher" {
  source   = "./modules/function"
  name     = "prod-vault-fetch-letters"
  queues   = ["arn:aws:sqs:eu-central-1:${local.account}:prod-vault-fetch-letters"]
  settings = { INBOX = module.letters_inbox.url }
  policies = { work = templatefile("${path.module}/templates/worker.json.tpl", { account = local.account, name = "prod-vault-fetch-letters", queue = module.letters_inbox.arn }) }
}

module "filer" {
  source   = "./modules/function"
  name     = "prod-vault-filer"
  policies = { work = templatefile("${path.module}/templates/worker.json.tpl", { account = local.account, name = "prod-vault-filer", queue = "arn:aws:sqs:eu-central-1:${local.account}:filing" }) }
}

resource "aws_sfn_state_machine" "filing" {
  name       = "prod-vault-filing"
  role_arn   = "arn:aws:iam::${local.account}:role/filing"
  definition = templatefile("${path.module}/templates/machine.json.tpl", { function = module.filer.arn, retry = local.retry })
}

module "gauge" {
  source   = "./modules/function"
  name     = "prod-vault-gauge"
  policies = { work = templatefile("${path.module}/templates/gauge.json.tpl", { account = local.account, name = "prod-vault-gauge", machine = aws_sfn_state_machine.filing.arn }) }
}

module "key" {
  source = "./modules/key"
  users  = [module.filer.role, module.letters_fetcher.role]
}

module "deployer" {
  source    = "./modules/deployer"
  name      = "deploy-archive"
  functions = [module.filer.arn, module.letters_fetcher.arn]
}

resource "aws_vpc" "vault" {
  cidr_block = "10.60.0.0/16"
}

resource "aws_subnet" "private" {
  vpc_id     = aws_vpc.vault.id
  cidr_block = "10.60.1.0/24"
}

resource "aws_security_group" "outbound" {
  name   = "prod-vault-outbound"
  vpc_id = aws_vpc.vault.id
}
