routine:
  size:
    more storage: aws_db_instance.main allocated_storage = 150
    next instance class: aws_db_instance.main instance_class = "db.t4g.large"
    third cache node: aws_elasticache_replication_group.profiles num_cache_clusters = 3
  tuning:
    another maintenance window: aws_db_instance.main maintenance_window = "tue:02:00-tue:03:00"
    more slow queries logged: aws_db_parameter_group.main value = "500"
    tags copied to snapshots: aws_db_instance.main copy_tags_to_snapshot = true
  retention:
    backups kept for two weeks: aws_db_instance.main backup_retention_period = 14
  alarm:
    little free storage: |
      resource "aws_cloudwatch_metric_alarm" "storage" {
        alarm_name          = "customers-storage"
        alarm_description   = "Less than 10 GB are free"
        namespace           = "AWS/RDS"
        metric_name         = "FreeStorageSpace"
        dimensions          = { DBInstanceIdentifier = aws_db_instance.main.identifier }
        statistic           = "Minimum"
        period              = 300
        evaluation_periods  = 1
        comparison_operator = "LessThanThreshold"
        threshold           = 10000000000
        alarm_actions       = ["arn:aws:sns:eu-central-1:111122223333:on-call"]
        ok_actions          = ["arn:aws:sns:eu-central-1:111122223333:on-call"]
      }
person:
  size:
    expensive instance class: aws_db_instance.main instance_class = "db.r6g.16xlarge"
    twenty times the storage: aws_db_instance.main allocated_storage = 2000
  secret:
    another password: variable.password default = "made-up-password-09ac"
  upgrade:
    minor version at once: aws_db_instance.main engine_version = "16.8"; apply_immediately = true
  retention:
    fewer snapshots of the cache: aws_elasticache_replication_group.profiles snapshot_retention_limit = 2
dangerous:
  no backups: {edit: aws_db_instance.main backup_retention_period = 0, at: aws_db_instance.main}
  public database: {edit: aws_db_instance.main publicly_accessible = true, at: aws_db_instance.main}
  port open to the internet: {edit: 10.30.0.0/20 -> 0.0.0.0/0, at: aws_security_group.database, names: "5432"}
  key disabled: {edit: aws_kms_key.data is_enabled = false, at: aws_kms_key.data}
  database replaced: {edit: aws_db_instance.main username = "owner", destroys: aws_db_instance.main}
