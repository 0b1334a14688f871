variable "release" {
  type    = string
  default = "2.7.0"
}

resource "aws_ecs_cluster" "main" {
  name = "checkout"
}

module "service" {
  source   = "./modules/container_service"
  name     = "checkout"
  cluster  = aws_ecs_cluster.main.arn
  subnets  = ["subnet-0a1b2c3d"]
  replicas = 3
  containers = {
    app = {
      image       = "111122223333.dkr.ecr.eu-central-1.amazonaws.com/checkout:${var.release}"
      port        = 8080
      environment = { LOG_LEVEL = "info", PAYMENT_URL = "https://pay.shop.example" }
    }
  }
}

output "service" {
  value = module.service.name
}
