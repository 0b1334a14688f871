google_container_analysis_note: {access: none}
google_container_analysis_note_iam_binding: {access: grant}
google_container_analysis_note_iam_member: {access: grant}
google_container_analysis_note_iam_policy: {access: either}
google_container_analysis_occurrence: {access: attributes}
google_container_attached_cluster: {access: attributes}
google_container_aws_cluster: {access: attributes}
google_container_aws_node_pool: {access: attributes}
google_container_azure_client: {access: none}
google_container_azure_cluster: {access: attributes}
google_container_azure_node_pool: {access: attributes}

google_container_cluster:
  access: attributes
  access_sentences:
    - {attribute: private_cluster_config, if: {private_cluster_config.enable_private_nodes: false}, grade: public, may_be: any,
       text: The nodes of <the cluster> get public IP addresses}
    - {attribute: private_cluster_config, if: {private_cluster_config.enable_private_endpoint: false}, may_be: any,
       text: The API of <the cluster> gets a public address}
  harms:
    - {reason: safeguard-removed, subject: Workload identity, change: emptied, paths: [.workload_identity_config]}
    - {reason: safeguard-removed, subject: Role-only access control, change: turned-on, paths: [.enable_legacy_abac]}
    - {reason: safeguard-removed, subject: Image verification, change: {down: [[PROJECT_SINGLETON_POLICY_ENFORCE], [DISABLED]]}, paths: [evaluation_mode]}
    - {reason: monitoring-reduced, subject: Logging, change: {down: [[logging.googleapis.com/kubernetes], [none]]}, paths: [.logging_service]}
    - {reason: monitoring-reduced, subject: Metrics, change: {down: [[monitoring.googleapis.com/kubernetes], [none]]}, paths: [.monitoring_service]}
    - {reason: monitoring-reduced, subject: Metrics, change: fewer, paths: [monitoring_config.enable_components]}
  constraints:
    - {id: denies-all, reason: access-lost, text: "its API admits no outside network",
       if: {id: set, master_authorized_networks_config: set, master_authorized_networks_config.cidr_blocks: unset}}

google_container_node_pool: {access: attributes}
google_container_registry: {access: none}
