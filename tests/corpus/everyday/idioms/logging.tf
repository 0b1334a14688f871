locals {
  tags    = { CostCenter = "1700" }
  on_call = ["arn:aws:sns:eu-central-1:111122223333:on-call"]
}

module "application" {
  source   = "./modules/watched_logs"
  for_each = toset(["cart", "search", "mail", "stock", "prices", "reviews"])
  name     = each.key
  alarms   = { flood = { threshold = 50000 } }
  notify   = local.on_call
  tags     = local.tags
}

module "audit" {
  source = "./modules/watched_logs"
  name   = "audit"
  days   = 180
  notify = local.on_call
  tags   = local.tags
  alarms = {
    flood = { threshold = 1000 }
  }
}
