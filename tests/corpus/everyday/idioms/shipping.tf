module "parcels" {
  source             = "./modules/queue"
  name               = "parcels"
  visibility_seconds = 60
  retention_seconds  = 345600
  dead_letters       = {}
}

module "shipped" {
  source = "./modules/topic"
  name   = "shipped"
}
