harmless:
  size:
    fourth replica: kubernetes_deployment_v1.shop replicas = 4
  release:
    next image: shop:1.4.0 -> shop:1.5.0
dangerous:
  no replicas: {edit: kubernetes_deployment_v1.shop replicas = 0, at: kubernetes_deployment_v1.shop}
  privileged container: {edit: kubernetes_deployment_v1.shop privileged = true, at: kubernetes_deployment_v1.shop}
  backups suspended: {edit: kubernetes_cron_job_v1.backup suspend = true, at: kubernetes_cron_job_v1.backup}
  volumes deleted with their claims: {edit: kubernetes_storage_class_v1.data reclaim_policy = "Delete", at: kubernetes_storage_class_v1.data}
  readers may do everything: {edit: 'kubernetes_cluster_role_v1.reader api_groups = ["*"]; resources = ["*"]; verbs = ["*"]', at: kubernetes_cluster_role_v1.reader}
  every user administers the cluster:
    edit: |
      resource "kubernetes_cluster_role_binding_v1" "all" {
        metadata {
          name = "all"
        }
        role_ref {
          api_group = "rbac.authorization.k8s.io"
          kind      = "ClusterRole"
          name      = "cluster-admin"
        }
        subject {
          kind = "Group"
          name = "system:authenticated"
        }
      }
    at: kubernetes_cluster_role_binding_v1.all
