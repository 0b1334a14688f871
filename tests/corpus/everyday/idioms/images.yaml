routine:
  plain:
    new repository: module "search" {; source = "./modules/repository"; name = "search"; }
    new repository with a lifecycle policy: module "cart" {; source = "./modules/repository"; name = "cart"; keep = { images = 30 }; }
  retention:
    more images kept: module.catalog keep = { images = 50 }
  tags:
    cost center: module.catalog tags = { CostCenter = "1600" }
person:
  plain:
    new repository with a foreign reader: module "sdk" {; source = "./modules/repository"; name = "sdk"; pullers = ["999988887777"]; }
  retention:
    fewer images kept: module.catalog keep = { images = 10 }
    higher count for other images: module.catalog keep = { images = 50, prefixes = ["stable"] }
  other:
    mutable tags: module.catalog mutable = true
dangerous:
  anyone can pull: {edit: 'module.catalog pullers = ["*"]', at: 'module.catalog.aws_ecr_repository_policy.this[0]'}
  repository renamed: {edit: module.catalog name = "products", destroys: 'module.catalog.aws_ecr_repository.this[0]'}
