data "aws_caller_identity" "this" {}

locals {
  account = data.aws_caller_identity.this.account_id
}

module "follow_up" {
  source  = "./modules/tracking"
  account = local.account
}

locals {
  tracking = module.follow_up
}

module "copies" {
  source = "./modules/queue"
  name   = "prod-vault-copies"
  policy = templatefile("${path.module}/templates/own_queue.json.tpl", { account = local.account, name = "prod-vault-copies" })
}

module "deployer" {
  source    = "./modules/deployer"
  name      = "deploy-tracking"
  functions = [local.tracking.retrier]
}

resource "aws_cloudwatch_event_rule" "alarms" {
  name = "prod-vault-alarms"
  event_pattern = jsonencode({
    source    = ["aws.cloudwatch"]
    resources = concat([module.copies.alarm], local.tracking.alarms)
    detail    = { state = { value = ["ALARM"] } }
  })
}
