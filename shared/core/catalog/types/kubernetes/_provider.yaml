# Rules for many types of this provider. A type's own rules come first.
# All files in this directory are model-labelled from the schema of hashicorp/kubernetes 3.1.0. The access classes are from version 2.38.0.

complete: true

# The `ignored` rules are for names that have another meaning.
harms:
  - {types: [kubernetes_config_map*], change: searched, paths: [.data], keys: [.data.mapRoles, .data.mapUsers]}
  - {types: [kubernetes_config_map*], change: ignored, keys: [.data.*]}
  - {change: ignored, paths: [.data, .binary_data, .parameters]}

  - {reason: safeguard-removed, subject: Data deletion, change: {down: [[Retain], [Delete, Recycle]]},
     paths: ["*reclaim_policy", when_deleted, when_scaled]}
  - {types: [kubernetes_pod_disruption_budget*], reason: safeguard-removed, subject: The disruption budget, change: zero, paths: [min_available]}
  - {types: [kubernetes_pod_disruption_budget*], reason: safeguard-removed, subject: The disruption budget, change: deleted}
  - {types: [kubernetes_ingress*], reason: safeguard-removed, subject: Encryption, change: fewer, paths: [spec.tls]}
  - {reason: safeguard-removed, subject: Non-root enforcement, change: turned-off, paths: [run_as_non_root]}
  - {reason: safeguard-removed, subject: Read-only root file system, change: turned-off, paths: [read_only_root_filesystem]}
  - {reason: safeguard-removed, subject: Resource limits, change: emptied, paths: [resources.limits]}

  - {reason: monitoring-reduced, subject: Health checks, change: emptied, paths: [liveness_probe, readiness_probe]}

  - {types: [kubernetes_cron_job*], reason: service-stopped, subject: Schedule, change: turned-on, paths: [spec.suspend]}
  - {reason: service-stopped, subject: Capacity, change: zero, paths: [spec.parallelism]}
  - {types: [kubernetes_horizontal_pod_autoscaler*], reason: service-stopped, subject: Minimum capacity, change: {falls: 3}, paths: [min_replicas]}
  - {reason: service-stopped, subject: Memory, change: {falls: 10}, keys: [limits.memory]}
  - {types: [kubernetes_ingress*], reason: service-stopped, subject: Traffic, change: fewer, paths: [spec.rule, http.path]}

  - {types: [kubernetes_config_map*], reason: access-widened, subject: "{} adds a cluster administrator", severity: critical,
     change: {gains: ["system:masters"]}, keys: [.data.mapRoles.*, .data.mapUsers.*]}

  - {types: [kubernetes_config_map*], reason: access-lost, subject: "{} removes a role from a cluster group", change: {loses: []},
     keys: [.data.mapRoles.*]}

  - {types: [kubernetes_ingress*], reason: service-disrupted, subject: "{} will send its traffic elsewhere", change: {loses: [name, service_name]},
     paths: [backend, default_backend]}
  - {types: [kubernetes_ingress*], reason: service-disrupted, subject: "{} will send its traffic elsewhere", change: {loses: []},
     paths: [spec.ingress_class_name]}
  - {types: [kubernetes_ingress*], reason: service-disrupted, subject: "{} will|will match different requests", change: {loses: [host]}, paths: [spec.rule]}
