kubernetes_annotations: {access: none}

kubernetes_api_service_v1:
  aliases: [kubernetes_api_service]
  access: either

kubernetes_certificate_signing_request: {access: grant}
kubernetes_certificate_signing_request_v1: {access: grant}

kubernetes_cluster_role_binding_v1:
  aliases: [kubernetes_cluster_role_binding]
  access: grant

kubernetes_cluster_role_v1:
  aliases: [kubernetes_cluster_role]
  access: grant
  harms:
    - {reason: access-lost, subject: "{} no longer covers a kind of resource", change: {loses: [resources]}, paths: [.rule]}

kubernetes_config_map_v1:
  aliases: [kubernetes_config_map]
  access: none

kubernetes_config_map_v1_data:
  access: none
  constraints:
    - {id: replaces-roles, reason: access-lost, text: "it replaces the cluster's roles",
       if: {metadata.name: aws-auth, force: true}}

kubernetes_cron_job: {access: attributes}
kubernetes_cron_job_v1: {access: attributes}
kubernetes_csi_driver: {access: none}
kubernetes_csi_driver_v1: {access: none}

kubernetes_daemon_set_v1:
  aliases: [kubernetes_daemonset]
  access: attributes

kubernetes_default_service_account_v1:
  aliases: [kubernetes_default_service_account]
  access: grant

kubernetes_deployment_v1:
  aliases: [kubernetes_deployment]
  access: attributes
  harms:
    - {reason: service-stopped, subject: Rollouts, change: turned-on, paths: [spec.paused]}
    - {reason: service-stopped, subject: Zero-downtime deployment, change: {down: [[RollingUpdate], [Recreate]]}, paths: [strategy.type]}

kubernetes_endpoint_slice_v1: {access: grant}

kubernetes_endpoints_v1:
  aliases: [kubernetes_endpoints]
  access: grant

kubernetes_env: {access: none}
kubernetes_horizontal_pod_autoscaler: {access: attributes}
kubernetes_horizontal_pod_autoscaler_v1: {access: none}
kubernetes_horizontal_pod_autoscaler_v2: {access: attributes}
kubernetes_horizontal_pod_autoscaler_v2beta2: {access: attributes}
kubernetes_ingress: {access: grant}

kubernetes_ingress_class_v1:
  aliases: [kubernetes_ingress_class]
  access: none

kubernetes_ingress_v1:
  access: grant
  access_sentences:
    - {may_be: public, text: "Routes outside requests[ for {spec.rule.host}] to services[~: {spec.rule.http.path.backend.service.name}]"}

kubernetes_job_v1:
  aliases: [kubernetes_job]
  access: attributes

kubernetes_labels: {access: none}

kubernetes_limit_range_v1:
  aliases: [kubernetes_limit_range]
  access: none
  harms:
    - {reason: safeguard-removed, subject: Resource limits, change: deleted}

kubernetes_manifest:
  access: either
  # The keys have the names of the Kubernetes API.
  harms:
    - {change: ignored, paths: [.object], keys: [data, stringData]}
    - {reason: safeguard-removed, subject: Data deletion, change: {down: [[Retain], [Delete, Recycle]]},
       keys: ["*eclaimPolicy", whenDeleted, whenScaled]}
    - {reason: safeguard-removed, subject: The disruption budget, change: zero, keys: [minAvailable]}
    - {reason: safeguard-removed, subject: Encryption, change: fewer, keys: [spec.tls]}
    - {reason: safeguard-removed, subject: Non-root enforcement, change: turned-off, keys: [runAsNonRoot]}
    - {reason: safeguard-removed, subject: Read-only root file system, change: turned-off, keys: [readOnlyRootFilesystem]}
    - {reason: monitoring-reduced, subject: Health checks, change: emptied, keys: [livenessProbe, readinessProbe]}
    - {reason: service-stopped, subject: Schedule, change: turned-on, keys: [spec.suspend]}
    - {reason: service-stopped, subject: Rollouts, change: turned-on, keys: [spec.paused]}
    - {reason: service-stopped, subject: Zero-downtime deployment, change: {down: [[RollingUpdate], [Recreate]]}, keys: [strategy.type]}
    - {reason: service-stopped, subject: Capacity, change: {steep: 3}, keys: [maxReplicas, spec.instances]}

kubernetes_mutating_webhook_configuration: {access: either}
kubernetes_mutating_webhook_configuration_v1: {access: either}

kubernetes_namespace_v1:
  aliases: [kubernetes_namespace]
  access: attributes
  harms:
    - {change: searched, paths: [.metadata.labels]}
    - {reason: safeguard-removed, subject: The pod security standard, change: {down: [[restricted], [baseline], [privileged, "-"]]},
       keys: [pod-security*/enforce]}
  deletion:
    remains:
      - {data: unknown}

kubernetes_network_policy_v1:
  aliases: [kubernetes_network_policy]
  access: either
  access_sentences:
    - {may_be: any, text: "Adds a network policy[ for {spec.policy_types} traffic]"}
  harms:
    - {reason: access-lost, subject: "{} admits|admit less traffic", change: fewer, paths: [spec.ingress, spec.egress, ingress.from, egress.to]}

kubernetes_node_taint: {access: none}

kubernetes_persistent_volume_claim_v1:
  aliases: [kubernetes_persistent_volume_claim]
  access: none
  deletion:
    remains:
      - {data: unknown}

kubernetes_persistent_volume_v1:
  aliases: [kubernetes_persistent_volume]
  access: attributes
  deletion:
    remains:
      - {data: unknown}

kubernetes_pod_disruption_budget: {access: none}
kubernetes_pod_disruption_budget_v1: {access: none}
kubernetes_pod_security_policy: {not_in_schema: former, access: either}
kubernetes_pod_security_policy_v1beta1: {not_in_schema: former, access: either}

kubernetes_pod_v1:
  aliases: [kubernetes_pod]
  access: attributes

kubernetes_priority_class_v1:
  aliases: [kubernetes_priority_class]
  access: none

kubernetes_replication_controller_v1:
  aliases: [kubernetes_replication_controller]
  access: attributes

kubernetes_resource_quota_v1:
  aliases: [kubernetes_resource_quota]
  access: none
  harms:
    - {reason: safeguard-removed, subject: Resource limits, change: deleted}
    - {reason: service-stopped, subject: Quota, change: {steep: 10}, keys: [hard.*]}

kubernetes_role_binding_v1:
  aliases: [kubernetes_role_binding]
  access: grant

kubernetes_role_v1:
  aliases: [kubernetes_role]
  access: grant
  harms:
    - {reason: access-lost, subject: "{} no longer covers a kind of resource", change: {loses: [resources]}, paths: [.rule]}

kubernetes_runtime_class_v1: {access: none}

kubernetes_secret_v1:
  aliases: [kubernetes_secret]
  access: attributes

kubernetes_secret_v1_data: {access: none}

kubernetes_service_account_v1:
  aliases: [kubernetes_service_account]
  access: attributes
  harms:
    - {change: searched, paths: [.metadata.annotations]}
    - {reason: access-lost, subject: "{} loses its IAM role", change: {loses: []}, keys: [annotations.eks*/role-arn]}

kubernetes_service_v1:
  aliases: [kubernetes_service]
  access: grant
  harms:
    - {reason: service-stopped, subject: Traffic, change: emptied, paths: [spec.selector]}
    - {reason: service-stopped, subject: Traffic, change: fewer, paths: [spec.port]}
    - {reason: service-disrupted, subject: "{} will send its traffic elsewhere", change: {loses: []},
       paths: [spec.selector, spec.external_name, port.target_port]}
    - {reason: service-disrupted, subject: "{} will|will match different requests", change: {loses: [port]}, paths: [spec.port]}
    - {reason: service-disrupted, subject: "{} will|will match different requests", change: {down: [[LoadBalancer], [NodePort], [ClusterIP]]}, paths: [spec.type]}

kubernetes_stateful_set_v1:
  aliases: [kubernetes_stateful_set]
  access: attributes
  deletion:
    remains:
      - {data: unknown}

kubernetes_storage_class_v1:
  aliases: [kubernetes_storage_class]
  access: none

kubernetes_token_request_v1: {access: grant}
kubernetes_validating_webhook_configuration: {access: limits}
kubernetes_validating_webhook_configuration_v1: {access: limits}
