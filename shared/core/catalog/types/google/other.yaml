google_active_directory_domain: {access: attributes}
google_active_directory_domain_trust: {access: grant}
google_apikeys_key: {access: grant}
google_assured_workloads_workload: {access: attributes}
google_blockchain_node_engine_blockchain_nodes: {access: none}
google_clouddomains_registration: {access: none}
google_contact_center_insights_analysis_rule: {access: none}
google_contact_center_insights_view: {access: none}
google_dataflow_job: {access: attributes}
google_deployment_manager_deployment: {access: either}
google_essential_contacts_contact: {access: none}
google_firebaserules_release: {access: either}
google_firebaserules_ruleset: {access: either}
google_integrations_auth_config: {access: grant}
google_integrations_client: {access: attributes}
google_looker_instance: {access: attributes}
google_lustre_instance: {access: none}
google_memcache_instance: {access: attributes}

google_memorystore_instance:
  access: attributes
  harms:
    - {reason: safeguard-removed, subject: Persistence, change: {down: [[RDB, AOF], [DISABLED]]}, paths: [persistence_config.mode]}
    - {reason: safeguard-removed, subject: Redundancy, change: zero, paths: [.replica_count]}

google_memorystore_instance_desired_user_created_endpoints: {access: grant}
google_migration_center_group: {access: none}
google_migration_center_preference_set: {access: none}
google_ml_engine_model: {access: none}
google_model_armor_floorsetting: {access: limits}
google_model_armor_template: {access: limits}
google_org_policy_custom_constraint: {access: limits}
google_org_policy_policy: {access: either}
google_parallelstore_instance: {access: none}
google_privileged_access_manager_entitlement: {access: grant}
google_public_ca_external_account_key: {access: grant}
google_recaptcha_enterprise_key: {access: attributes}

google_resource_manager_lien:
  access: limits
  harms:
    - {reason: safeguard-removed, subject: Deletion protection, change: deleted}

google_securityposture_posture: {access: either}
google_securityposture_posture_deployment: {access: either}
google_site_verification_owner: {access: grant}
google_site_verification_web_resource: {access: none}
google_tpu_node: {not_in_schema: former, access: none}
google_transcoder_job: {access: none}
google_transcoder_job_template: {access: none}
google_vpc_access_connector: {access: grant}
google_workflows_workflow: {access: attributes}
