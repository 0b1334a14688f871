resource "aws_security_group" "postgres" {
  name = "commons-postgres"
}

resource "aws_db_parameter_group" "prepared" {
  name   = "commons-prepared-15"
  family = "postgres15"
}

resource "aws_db_instance" "commons" {
  identifier              = "commons-prod"
  engine                  = "postgres"
  engine_version          = "13.20"
  instance_class          = "db.t3.small"
  allocated_storage       = 80
  username                = "keeper"
  password                = "made-up-password"
  parameter_group_name    = "default.postgres13"
  option_group_name       = "default:postgres-13"
  backup_retention_period = 4
  apply_immediately       = true
  publicly_accessible     = true
  skip_final_snapshot     = true
  storage_encrypted       = false
  vpc_security_group_ids  = [aws_security_group.postgres.id]
}

resource "aws_db_instance" "projects" {
  identifier              = "projects-prod"
  engine                  = "postgres"
  engine_version          = "13.20"
  instance_class          = "db.t3.small"
  allocated_storage       = 80
  username                = "keeper"
  password                = "made-up-password"
  backup_retention_period = 0
  apply_immediately       = true
  publicly_accessible     = true
  skip_final_snapshot     = true
  vpc_security_group_ids  = [aws_security_group.postgres.id]
}

output "address" {
  value = aws_db_instance.commons.address
}
