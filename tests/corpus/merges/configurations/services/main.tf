resource "aws_vpc" "shared" {
  cidr_block = "10.40.0.0/16"
}

resource "aws_subnet" "shared" {
  count             = 2
  vpc_id            = aws_vpc.shared.id
  cidr_block        = "10.40.${count.index}.0/24"
  availability_zone = ["eu-central-1a", "eu-central-1b"][count.index]
}

resource "aws_lb" "shared" {
  name    = "commons"
  subnets = aws_subnet.shared[*].id
}

resource "aws_lb_listener" "shared" {
  load_balancer_arn = aws_lb.shared.arn
  port              = 80
  protocol          = "HTTP"
  default_action {
    type = "fixed-response"
    fixed_response {
      content_type = "text/plain"
      status_code  = "404"
    }
  }
}

resource "aws_ecs_cluster" "shared" {
  name = "commons"
}

locals {
  platform = { vpc = aws_vpc.shared.id, subnet = aws_subnet.shared[0].id, listener = aws_lb_listener.shared.arn, cluster = aws_ecs_cluster.shared.name }
}

module "rota_images" {
  source = "./modules/registry"
  app    = "rota"
}

module "pantry_images" {
  source = "./modules/registry"
  app    = "pantry"
}

module "mail_token" {
  source = "./modules/secret"
  app    = "rota"
  key    = "mail-token"
}

module "pantry_password" {
  source = "./modules/secret"
  app    = "pantry"
  key    = "database-password"
}

module "rota_dev_web" {
  source   = "./modules/service"
  platform = local.platform
  name     = "rota-web-dev"
  image    = "${module.rota_images.url}:web-dev"
  host     = "dev.rota.example"
  priority = 11
  secrets  = [{ name = "MAIL_TOKEN", valueFrom = module.mail_token.arn }]
}

module "rota_prod_api" {
  source   = "./modules/service"
  platform = local.platform
  name     = "rota-api-prod"
  image    = "${module.rota_images.url}:api-prod"
  host     = "rota.example"
  route    = "/api/*"
  priority = 12
  settings = [{ name = "SENDER", value = "hello@rota.example" }]
  secrets  = [{ name = "MAIL_TOKEN", valueFrom = module.mail_token.arn }]
}

module "rota_prod_web" {
  source   = "./modules/service"
  platform = local.platform
  name     = "rota-web-prod"
  image    = "${module.rota_images.url}:web-prod"
  host     = "rota.example"
  priority = 13
  settings = [{ name = "API", value = "https://rota.example/api" }]
}

resource "random_password" "session" {
  length  = 40
  special = false
}

module "pantry_stage" {
  source   = "./modules/service"
  platform = local.platform
  name     = "pantry-stage"
  image    = "${module.pantry_images.url}:stage"
  host     = "stage.pantry.example"
  priority = 21
  settings = [{ name = "SESSION_SECRET", value = random_password.session.result }, { name = "VERBOSE", value = "no" }]
  secrets  = [{ name = "DB_PASSWORD", valueFrom = module.pantry_password.arn }]
}

module "pantry_qa" {
  source   = "./modules/service"
  platform = local.platform
  name     = "pantry-qa"
  image    = "${module.pantry_images.url}:qa"
  host     = "qa.pantry.example"
  priority = 22
  secrets  = [{ name = "DB_PASSWORD", valueFrom = module.pantry_password.arn }]
}
