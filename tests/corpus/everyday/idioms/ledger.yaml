routine:
  plain:
    new bucket: module "exports" {; source = "./modules/bucket"; name = "shop-example-exports"; }
    new versioned bucket: module "scans" {; source = "./modules/bucket"; name = "shop-example-scans"; versioned = true; tags = local.tags; }
    new bucket that requires TLS: module "forms" {; source = "./modules/bucket"; name = "shop-example-forms"; require_tls = true; }
    new table: module "refunds" {; source = "./modules/table"; name = "refunds"; recovery = true; protected = true; }
    new table with expiry: module "sessions" {; source = "./modules/table"; name = "sessions"; expiry_attribute = "expires"; }
  size:
    more read capacity: module.entries capacity = { read = 15 }
  tags:
    another cost center: '"1400" -> "1450"'
person:
  plain:
    new bucket that allows public policies: module "site" {; source = "./modules/bucket"; name = "shop-example-site"; block_public = false; }
    new bucket with a foreign reader: module "feed" {; source = "./modules/bucket"; name = "shop-example-feed"; readers = ["999988887777"]; }
  retention:
    entries start to expire: module.entries expiry_attribute = "expires"
dangerous:
  another key: {edit: 'module.entries keys = { hash = "account" }', destroys: 'module.entries.aws_dynamodb_table.this[0]'}
  no recovery: {edit: module.entries -recovery, at: 'module.entries.aws_dynamodb_table.this[0]'}
  bucket switched off: {edit: module.receipts create = false, destroys: 'module.receipts.aws_s3_bucket.this[0]'}
  public access allowed: {edit: module.receipts block_public = false, at: 'module.receipts.aws_s3_bucket_public_access_block.this[0]'}
