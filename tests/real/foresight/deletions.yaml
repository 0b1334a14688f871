# Resources that one apply creates and the next deletes. `stops` names the attribute of the expected finding, and a pattern of the engine's error.
# `remains` is the text that the catalog gives. `then` is a call of boto3 after the deletion, with a path into the answer and its value or an error's code.
# `@` is the id of the resource.

aws_dynamodb_table.protected:
  arguments: {<<: &table {billing_mode: PAY_PER_REQUEST, hash_key: id, attribute: {name: id, type: S}}, name: protected, deletion_protection_enabled: true}
  stops: [deletion_protection_enabled, DeleteTable.*protected]
aws_dynamodb_table.open:
  arguments: {<<: *table, name: open}
  remains: "nothing: point-in-time recovery is off"
  then: [dynamodb, describe_table, {TableName: open}, Table, ResourceNotFoundException]


# `imported` has the arguments of CreateDBInstance: the provider would wait 80 seconds for an instance that it creates itself.
aws_db_instance.protected:
  imported: {<<: &made {Engine: postgres, DBInstanceClass: db.t4g.micro, AllocatedStorage: 20, MasterUsername: shop}, DeletionProtection: true}
  arguments: {<<: &instance {instance_class: db.t4g.micro}, identifier: protected, deletion_protection: true, skip_final_snapshot: true}
  stops: [deletion_protection, DeleteDBInstance.*DeletionProtection]
aws_db_instance.unnamed:
  imported: *made
  arguments: {<<: *instance, identifier: unnamed}
  stops: [final_snapshot_identifier, ^final_snapshot_identifier is required]
aws_db_instance.named:
  imported: *made
  arguments: {<<: *instance, identifier: named, final_snapshot_identifier: orders-last}
  remains: final snapshot orders-last
  then: [rds, describe_db_snapshots, {DBInstanceIdentifier: named}, "DBSnapshots[].DBSnapshotIdentifier", [orders-last]]
aws_db_instance.skipped:
  imported: {<<: *made, BackupRetentionPeriod: 7}
  arguments: {<<: *instance, identifier: skipped, final_snapshot_identifier: never-taken, skip_final_snapshot: true}
  remains: "nothing: its automatic backups go with it"
  then: [rds, describe_db_snapshots, {DBInstanceIdentifier: skipped}, DBSnapshots, []]

aws_rds_cluster.protected:
  arguments:
    <<: &cluster {engine: aurora-postgresql, master_username: shop, master_password: not-a-secret}
    cluster_identifier: protected
    deletion_protection: true
    skip_final_snapshot: true
  stops: [deletion_protection, RDS. DeleteDBCluster.*DeletionProtection]
aws_rds_cluster.unnamed:
  arguments: {<<: *cluster, cluster_identifier: unnamed}
  stops: [final_snapshot_identifier, RDS Cluster final_snapshot_identifier is required]
aws_rds_global_cluster.protected:
  arguments: {global_cluster_identifier: protected, engine: aurora-postgresql, deletion_protection: true}
  stops: [deletion_protection, DeleteGlobalCluster.*DeletionProtection]

aws_docdb_cluster.protected:
  arguments: {cluster_identifier: documents, master_username: shop, master_password: not-a-secret, deletion_protection: true, skip_final_snapshot: true}
  stops: [deletion_protection, DocDB. DeleteDBCluster.*DeletionProtection]
aws_docdb_cluster.unnamed:
  arguments: {cluster_identifier: unnamed-documents, master_username: shop, master_password: not-a-secret}
  stops: [final_snapshot_identifier, FinalSnapshotIdentifier is required]

aws_dsql_cluster.protected:
  arguments: {deletion_protection_enabled: true}
  stops: [deletion_protection_enabled, DSQL.*deletion protection]

aws_s3_bucket.full:
  arguments: {bucket: full}
  stops: [force_destroy, BucketNotEmpty]
aws_s3_bucket.forced:
  arguments: {bucket: forced, force_destroy: true}
  remains: "nothing: its objects and their versions go with it"
  then: [s3, list_object_versions, {Bucket: forced}, Versions, NoSuchBucket]
aws_s3_object.held:
  arguments: {bucket: locked, key: held, content: a, object_lock_legal_hold_status: "ON"}
  stops: [object_lock_legal_hold_status, Object .held.]
aws_s3_object.released:
  arguments: {bucket: locked, key: released, content: a, object_lock_legal_hold_status: "ON", force_destroy: true}
  remains: everything that the configuration has put into it
  then: [s3, list_object_versions, {Bucket: locked, Prefix: released}, Versions, null]
aws_s3_object.placeholder:
  arguments: {bucket: locked, key: placeholder}
  remains: "nothing: all its versions go with it"
  then: [s3, list_object_versions, {Bucket: locked, Prefix: placeholder}, Versions, null]
aws_ecr_repository.full:
  arguments: {name: full}
  stops: [force_delete, ECR Repository .full. not empty]
aws_ecr_repository.forced:
  arguments: {name: forced, force_delete: true}
  remains: "nothing: its images go with it"
  then: [ecr, list_images, {repositoryName: forced}, imageIds, RepositoryNotFoundException]
aws_route53_zone.full:
  arguments: {name: full.example.com}
  stops: [force_destroy, HostedZoneNotEmpty]

aws_secretsmanager_secret.waiting:
  arguments: {name: waiting}
  remains: recoverable for 30 days
  then: [secretsmanager, restore_secret, {SecretId: waiting}, Name, waiting]
aws_secretsmanager_secret.at_once:
  arguments: {name: at-once, recovery_window_in_days: 0}
  remains: "nothing: it has no recovery window"
  then: [secretsmanager, restore_secret, {SecretId: at-once}, Name, ResourceNotFoundException]
aws_kms_key.waiting:
  arguments: {deletion_window_in_days: 7}
  remains: recoverable for 7 days
  then: [kms, describe_key, {KeyId: "@"}, KeyMetadata.KeyState, PendingDeletion]
aws_cloudwatch_log_group.kept:
  arguments: {name: kept, skip_destroy: true, deletion_protection_enabled: true}
  remains: "everything: it only leaves the state"
  then: [logs, describe_log_groups, {logGroupNamePrefix: kept}, "logGroups[].logGroupName", [kept]]
aws_ebs_volume.saved:
  arguments: {availability_zone: eu-central-1a, size: 1, final_snapshot: true}
  remains: a final snapshot
  then: [ec2, describe_snapshots, {Filters: [{Name: volume-id, Values: ["@"]}]}, length(Snapshots), 1]
