harmless:
  tags:
    another label: release = "7" -> release = "8"
  retention:
    logs kept longer: google_logging_project_bucket_config.audit retention_days = 400
  size:
    fourth node: google_container_node_pool.main node_count = 4
dangerous:
  no backups: {edit: google_sql_database_instance.main enabled = false, at: google_sql_database_instance.main}
  database deletable: {edit: google_sql_database_instance.main deletion_protection = false, at: google_sql_database_instance.main}
  database open to the internet: {edit: 198.51.100.0/28 -> 0.0.0.0/0, at: google_sql_database_instance.main}
  no versions: {edit: google_storage_bucket.invoices enabled = false, at: google_storage_bucket.invoices}
  logs kept for a day: {edit: google_logging_project_bucket_config.audit retention_days = 1, at: google_logging_project_bucket_config.audit}
  alert disabled: {edit: google_monitoring_alert_policy.errors enabled = false, at: google_monitoring_alert_policy.errors}
  no nodes: {edit: google_container_node_pool.main node_count = 0, at: google_container_node_pool.main}
  SSH from the internet: {edit: 10.0.0.0/16 -> 0.0.0.0/0, at: google_compute_firewall.ssh}
  developers become owners: {edit: roles/viewer -> roles/owner, at: google_project_iam_member.developers}
  everybody reads invoices:
    edit: |
      resource "google_storage_bucket_iam_member" "public" {
        bucket = google_storage_bucket.invoices.name
        role   = "roles/storage.objectViewer"
        member = "allUsers"
      }
    at: google_storage_bucket_iam_member.public
  everybody calls a service:
    edit: |
      resource "google_cloud_run_v2_service_iam_binding" "public" {
        name     = "admin"
        location = "europe-west3"
        role     = "roles/run.invoker"
        members  = ["allUsers"]
      }
    at: google_cloud_run_v2_service_iam_binding.public
