locals {
  tags = { CostCenter = "1400" }
}

module "receipts" {
  source    = "./modules/bucket"
  name      = "shop-example-receipts"
  versioned = true
  tags      = local.tags
}

module "entries" {
  source   = "./modules/table"
  name     = "entries"
  capacity = { read = 10 }
  recovery = true
  tags     = local.tags
}
