resource "kubernetes_deployment_v1" "shop" {
  metadata {
    name = "shop"
  }
  spec {
    replicas = 3
    selector {
      match_labels = { app = "shop" }
    }
    template {
      metadata {
        labels = { app = "shop" }
      }
      spec {
        container {
          name  = "shop"
          image = "registry.shop.example/shop:1.4.0"
          security_context {
            privileged = false
          }
        }
      }
    }
  }
}

resource "kubernetes_cron_job_v1" "backup" {
  metadata {
    name = "backup"
  }
  spec {
    schedule = "0 2 * * *"
    suspend  = false
    job_template {
      metadata {
        name = "backup"
      }
      spec {
        template {
          metadata {
            name = "backup"
          }
          spec {
            container {
              name  = "backup"
              image = "registry.shop.example/backup:2"
            }
          }
        }
      }
    }
  }
}

resource "kubernetes_storage_class_v1" "data" {
  metadata {
    name = "data"
  }
  storage_provisioner = "ebs.csi.aws.com"
  reclaim_policy      = "Retain"
}

resource "kubernetes_cluster_role_v1" "reader" {
  metadata {
    name = "reader"
  }
  rule {
    api_groups = [""]
    resources  = ["pods"]
    verbs      = ["get", "list"]
  }
}
