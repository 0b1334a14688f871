# Model-labelled from the schema of hashicorp/helm 3.1.2.

helm_release:
  # The keys are the usual names of charts' values, below `set` and `values`.
  harms:
    - {reason: safeguard-removed, subject: Rollback, change: turned-off, paths: [.atomic]}
    - {reason: safeguard-removed, subject: Chart verification, change: turned-off, paths: [.verify]}
    - {reason: safeguard-removed, subject: Persistence, change: set-off, keys: [persistence.enabled, persistentVolume.enabled]}
    - {reason: safeguard-removed, subject: Backups, change: set-off, keys: [backup.enabled, backups.enabled]}
    - {reason: monitoring-reduced, subject: Metrics, change: turned-off, keys: [metrics.enabled, serviceMonitor.enabled]}
    - {reason: service-stopped, subject: Capacity, change: set-zero, keys: [replicaCount, replicas, maxReplicas]}
    - {reason: service-stopped, subject: Traffic, change: turned-off, keys: [ingress.enabled]}
    - {reason: safeguard-removed, subject: "{} no longer requires authentication", severity: critical, change: set-off,
       keys: [auth.enabled, auth.usePassword, usePassword]}
    - {reason: safeguard-removed, subject: "{} deletes its CRDs and their objects", change: set-off,
       keys: [installCRDs, crds.enabled]}
    - {reason: service-stopped, subject: "{} no longer runs a component", change: set-off,
       keys: [controller.enabled, server.enabled, service.enabled, postgresql.enabled, mysql.enabled, mariadb.enabled, mongodb.enabled, redis.enabled]}
    - {reason: access-widened, subject: "{} gets|get a load balancer~, which is usually public", severity: high, change: {gains: [LoadBalancer]},
       keys: [service.type]}
    - {reason: service-disrupted, subject: "{} gets a major upgrade of its chart", change: major, paths: [.version]}
    - {reason: service-disrupted, subject: "{} will|will match different requests", change: {loses: [host, hostname, hosts]}, keys: [ingress]}
    - {reason: service-disrupted, subject: "{} changes its volumes~, which an existing workload rejects or loses", change: changes,
       keys: [persistence.storageClass, persistence.existingClaim]}
