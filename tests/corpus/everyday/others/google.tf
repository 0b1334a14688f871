resource "google_sql_database_instance" "main" {
  name                = "shop"
  database_version    = "POSTGRES_16"
  deletion_protection = true
  settings {
    tier              = "db-custom-2-7680"
    availability_type = "REGIONAL"
    user_labels       = { release = "7" }
    backup_configuration {
      enabled = true
    }
    ip_configuration {
      ssl_mode = "ENCRYPTED_ONLY"
      authorized_networks {
        value = "198.51.100.0/28"
      }
    }
  }
}

resource "google_storage_bucket" "invoices" {
  name                     = "shop-example-invoices"
  location                 = "EU"
  public_access_prevention = "enforced"
  versioning {
    enabled = true
  }
}

resource "google_logging_project_bucket_config" "audit" {
  project        = "shop-example"
  location       = "global"
  bucket_id      = "audit"
  retention_days = 365
}

resource "google_monitoring_alert_policy" "errors" {
  display_name = "Errors"
  combiner     = "OR"
  enabled      = true
  conditions {
    display_name = "Many errors"
    condition_threshold {
      filter     = "metric.type=\"run.googleapis.com/request_count\""
      comparison = "COMPARISON_GT"
      duration   = "300s"
    }
  }
}

resource "google_container_node_pool" "main" {
  name       = "main"
  cluster    = "shop"
  location   = "europe-west3"
  node_count = 3
}

resource "google_compute_firewall" "ssh" {
  name          = "ssh"
  network       = "shop"
  source_ranges = ["10.0.0.0/16"]
  allow {
    protocol = "tcp"
    ports    = ["22"]
  }
}

resource "google_project_iam_member" "developers" {
  project = "shop-example"
  role    = "roles/viewer"
  member  = "group:developers@shop.example"
}
