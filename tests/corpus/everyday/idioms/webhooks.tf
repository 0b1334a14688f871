variable "build" {
  type    = string
  default = "418"
}

module "function" {
  source      = "./modules/function"
  name        = "webhooks"
  archive     = { bucket = "shop-example-artifacts", key = "partners/${var.build}.zip" }
  publish     = true
  environment = { PAGE_SIZE = "100" }
  callers = {
    schedule = {
      principal  = "events.amazonaws.com"
      source_arn = "arn:aws:events:eu-central-1:111122223333:rule/hourly"
    }
  }
}

output "function" {
  value = module.function.arn
}
