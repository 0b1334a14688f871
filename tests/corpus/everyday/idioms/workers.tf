variable "release" {
  type    = string
  default = "v31"
}

resource "aws_ecs_cluster" "main" {
  name = "workers"
}

module "worker" {
  source         = "./modules/container_service"
  for_each       = toset(["mail", "export"])
  name           = "worker-${each.key}"
  cluster        = aws_ecs_cluster.main.arn
  subnets        = ["subnet-0a1b2c3d"]
  own_role       = false
  role_arn       = "arn:aws:iam::111122223333:role/worker"
  keep_revisions = true
  containers = {
    app = {
      image       = "111122223333.dkr.ecr.eu-central-1.amazonaws.com/worker:${var.release}"
      command     = ["work", each.key]
      environment = { BATCH_SIZE = "20" }
    }
    metrics = { image = "111122223333.dkr.ecr.eu-central-1.amazonaws.com/metrics:1.4.0", essential = false }
  }
}
