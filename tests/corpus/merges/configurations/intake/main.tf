data "aws_caller_identity" "this" {}

locals {
  account = data.aws_caller_identity.this.account_id
}

resource "aws_sns_topic" "deposits" {
  name = "prod-deposits"
}

module "deposits" {
  source  = "./modules/intake"
  account = local.account
  origin  = "deposits"
  topic   = "arn:aws:sns:eu-central-1:${local.account}:${aws_sns_topic.deposits.name}"
}

module "scans" {
  source  = "./modules/intake"
  account = local.account
  origin  = "scans"
}

module "key" {
  source = "./modules/key"
  users  = [module.deposits.function.role, module.scans.function.role]
}

module "deployer" {
  source    = "./modules/deployer"
  name      = "deploy-intake"
  functions = [module.deposits.function.arn, module.scans.function.arn]
}
