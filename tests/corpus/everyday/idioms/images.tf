module "catalog" {
  source = "./modules/repository"
  name   = "catalog"
  keep   = { images = 30 }
}
