variable "password" {
  type      = string
  sensitive = true
  default   = "made-up-password-4be1"
}

variable "network" {
  type    = object({ vpc = string, application_range = string })
  default = { vpc = "vpc-00000001", application_range = "10.30.0.0/20" }
}

resource "aws_kms_key" "data" {
  description         = "Customer data"
  enable_key_rotation = true
}

resource "aws_kms_alias" "data" {
  name          = "alias/customers"
  target_key_id = aws_kms_key.data.key_id
}

resource "aws_security_group" "database" {
  name   = "customers-database"
  vpc_id = var.network.vpc
  ingress {
    protocol    = "tcp"
    from_port   = 5432
    to_port     = 5432
    cidr_blocks = [var.network.application_range]
  }
}

resource "aws_db_parameter_group" "main" {
  name   = "customers"
  family = "postgres16"
  parameter {
    name  = "log_min_duration_statement"
    value = "1000"
  }
}

resource "aws_db_instance" "main" {
  identifier                = "customers"
  engine                    = "postgres"
  engine_version            = "16.6"
  instance_class            = "db.t4g.medium"
  allocated_storage         = 100
  username                  = "customers"
  password                  = var.password
  storage_encrypted         = true
  kms_key_id                = aws_kms_key.data.arn
  parameter_group_name      = aws_db_parameter_group.main.name
  vpc_security_group_ids    = [aws_security_group.database.id]
  multi_az                  = true
  backup_retention_period   = 7
  maintenance_window        = "sun:03:00-sun:04:00"
  deletion_protection       = true
  final_snapshot_identifier = "customers-final"
}

resource "aws_elasticache_replication_group" "profiles" {
  replication_group_id     = "profiles"
  description              = "Profiles"
  node_type                = "cache.t4g.small"
  num_cache_clusters       = 2
  snapshot_retention_limit = 3
}

output "database" {
  value = aws_db_instance.main.address
}
