routine:
  retention:
    drafts kept for half a year: aws_s3_bucket_lifecycle_configuration.contracts days = 180
  tuning:
    unfinished uploads cleaned up: "    expiration { -> abort_incomplete_multipart_upload {; days_after_initiation = 7; }; expiration {"
    backup an hour later: aws_backup_plan.nightly schedule = "cron(0 3 * * ? *)"
  tags:
    bucket described: Signed contracts -> Signed contracts and their drafts
  plain:
    private bucket from the module: |
      module "exports" {
        source = "./modules/private_bucket"
        name   = "shop-example-exports"
      }
    table on demand: |
      resource "aws_dynamodb_table" "index" {
        name         = "documents-index"
        billing_mode = "PAY_PER_REQUEST"
        hash_key     = "path"
        attribute {
          name = "path"
          type = "S"
        }
      }
person:
  retention:
    drafts kept for a month: aws_s3_bucket_lifecycle_configuration.contracts days = 30
  iam:
    another role reads: role/legal -> role/sales
  network:
    browsers of any site read: |
      resource "aws_s3_bucket_cors_configuration" "contracts" {
        bucket = aws_s3_bucket.contracts.id
        cors_rule {
          allowed_methods = ["GET"]
          allowed_origins = ["*"]
        }
      }
  removal:
    lifecycle removed: -aws_s3_bucket_lifecycle_configuration.contracts
dangerous:
  every contract expires: {edit: aws_s3_bucket_lifecycle_configuration.contracts prefix = "", at: aws_s3_bucket_lifecycle_configuration.contracts}
  everybody reads: {edit: 'aws_iam_policy_document.contracts identifiers = ["*"]', at: aws_s3_bucket_policy.contracts}
  public access not blocked:
    edit: aws_s3_bucket_public_access_block.contracts block_public_policy = false; restrict_public_buckets = false
    at: aws_s3_bucket_public_access_block.contracts
  backups kept for two days: {edit: aws_backup_plan.nightly delete_after = 2, at: aws_backup_plan.nightly}
  contracts replicated to another account:
    edit: |
      resource "aws_s3_bucket_replication_configuration" "contracts" {
        bucket = aws_s3_bucket.contracts.id
        role   = "arn:aws:iam::111122223333:role/replication"
        rule {
          status = "Enabled"
          destination {
            bucket  = "arn:aws:s3:::somebody-elses-copy"
            account = "999988887777"
          }
        }
      }
    at: aws_s3_bucket_replication_configuration.contracts
    names: "999988887777"
