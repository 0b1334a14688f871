module "function" {
  source      = "./modules/function"
  name        = "renderer"
  image       = "111122223333.dkr.ecr.eu-central-1.amazonaws.com/renderer:3.1.0"
  memory      = 1024
  timeout     = 30
  concurrency = 20
  environment = { LOG_LEVEL = "info" }
}
