cloudflare_access_rule: {access: either}
cloudflare_account: {access: either}
cloudflare_account_dns_settings: {access: attributes}
cloudflare_account_dns_settings_internal_view: {access: none}
cloudflare_account_member: {access: grant}
cloudflare_account_subscription: {access: none}
cloudflare_account_token: {access: grant}
cloudflare_address_map: {access: none}
cloudflare_api_shield: {access: limits}
cloudflare_api_shield_discovery_operation: {access: limits}
cloudflare_api_shield_operation: {access: limits}
cloudflare_api_shield_operation_schema_validation_settings: {access: limits}
cloudflare_api_shield_schema: {access: limits}
cloudflare_api_shield_schema_validation_settings: {access: limits}
cloudflare_api_token: {access: grant}
cloudflare_argo_smart_routing: {access: none}
cloudflare_argo_tiered_caching: {access: none}
cloudflare_authenticated_origin_pulls: {access: limits}
cloudflare_authenticated_origin_pulls_certificate: {access: limits}
cloudflare_authenticated_origin_pulls_settings: {access: limits}
cloudflare_bot_management: {access: limits}
cloudflare_byo_ip_prefix: {access: none}
cloudflare_calls_sfu_app: {access: grant}
cloudflare_calls_turn_app: {access: grant}
cloudflare_certificate_pack: {access: none}

cloudflare_cloud_connector_rules:
  access: grant
  setting_of: {attribute: zone_id}
  harms:
    - {reason: service-disrupted, subject: "{} removes all rules that it does not list", change: created}

cloudflare_cloudforce_one_request: {access: none}
cloudflare_cloudforce_one_request_asset: {access: none}
cloudflare_cloudforce_one_request_message: {access: none}
cloudflare_cloudforce_one_request_priority: {access: none}
cloudflare_connectivity_directory_service: {access: grant}
cloudflare_content_scanning: {access: limits}
cloudflare_content_scanning_expression: {access: limits}
cloudflare_custom_hostname: {access: grant}
cloudflare_custom_hostname_fallback_origin: {access: none}
cloudflare_custom_pages: {access: none}
cloudflare_custom_ssl: {access: attributes}

cloudflare_d1_database:
  access: none
  deletion:
    remains:
      - {data: unknown}

cloudflare_dns_firewall: {access: limits}

cloudflare_dns_record:
  noun: DNS record
  access: attributes
  harms:
    - {reason: safeguard-removed, subject: "{} no longer goes through Cloudflare~, which reveals its origin and skips the firewall", change: turned-off,
       paths: [.proxied]}
    - {reason: service-disrupted, subject: "{} will|will point elsewhere", change: {loses: []}, paths: [.content, .value]}

cloudflare_dns_zone_transfers_acl: {access: grant}
cloudflare_dns_zone_transfers_incoming: {access: none}
cloudflare_dns_zone_transfers_outgoing: {access: grant}
cloudflare_dns_zone_transfers_peer: {access: grant}
cloudflare_dns_zone_transfers_tsig: {access: none}
cloudflare_email_routing_address: {access: none}
cloudflare_email_routing_catch_all: {access: grant}
cloudflare_email_routing_dns: {access: none}
cloudflare_email_routing_rule: {access: grant}
cloudflare_email_routing_settings: {access: none}
cloudflare_email_security_block_sender: {access: limits}
cloudflare_email_security_impersonation_registry: {access: limits}
cloudflare_email_security_trusted_domains: {access: either}
cloudflare_filter: {access: either}

cloudflare_firewall_rule:
  access: either
  harms:
    - {reason: safeguard-removed, subject: Web firewall, change: turned-on, paths: [.paused]}
    - {reason: safeguard-removed, subject: Web firewall, change: {down: [[block, managed_challenge, challenge, js_challenge], [log, allow, bypass, skip]]},
       paths: [action]}
    - {reason: access-lost, subject: "{} blocks requests", severity: medium, change: {gains: [block]}, paths: [action]}

cloudflare_healthcheck: {access: attributes}
cloudflare_hostname_tls_setting: {access: none}
cloudflare_hyperdrive_config: {access: exposes}
cloudflare_image: {access: attributes}
cloudflare_image_variant: {access: attributes}
cloudflare_keyless_certificate: {access: none}
cloudflare_leaked_credential_check: {access: limits}
cloudflare_leaked_credential_check_rule: {access: limits}
cloudflare_list: {access: either}
cloudflare_list_item: {access: either}

cloudflare_load_balancer:
  access: exposes
  harms:
    - {reason: safeguard-removed, subject: "{} no longer goes through Cloudflare~, which reveals its origin and skips the firewall", change: turned-off,
       paths: [.proxied]}
    - {reason: service-stopped, subject: Service, disables: true, change: turned-off, paths: [.enabled]}
    - {reason: service-disrupted, subject: "{} will send its traffic elsewhere", change: {loses: []}, paths: [.default_pools, .default_pool_ids]}

cloudflare_load_balancer_monitor: {access: attributes}

cloudflare_load_balancer_pool:
  access: attributes
  harms:
    - {reason: service-stopped, subject: Service, disables: true, change: turned-off, paths: [.enabled]}
    - {reason: service-stopped, subject: Origins, change: turned-off, paths: [origins.enabled]}
    - {reason: service-disrupted, subject: "{} will send its traffic elsewhere", change: {loses: [address]}, paths: [.origins]}

cloudflare_logpull_retention: {access: none}

cloudflare_logpush_job:
  access: grant
  harms:
    - {reason: monitoring-reduced, subject: Logging, severity: high, change: turned-off, paths: [.enabled]}

cloudflare_logpush_ownership_challenge: {access: none}
cloudflare_magic_network_monitoring_configuration: {access: none}
cloudflare_magic_network_monitoring_rule: {access: none}
cloudflare_magic_transit_connector: {access: grant}
cloudflare_magic_transit_site: {access: none}
cloudflare_magic_transit_site_acl: {access: either}
cloudflare_magic_transit_site_lan: {access: grant}
cloudflare_magic_transit_site_wan: {access: grant}
cloudflare_magic_wan_gre_tunnel: {access: grant}
cloudflare_magic_wan_ipsec_tunnel: {access: grant}
cloudflare_magic_wan_static_route: {access: grant}
cloudflare_managed_transforms: {access: either}
cloudflare_mtls_certificate: {access: either}

cloudflare_notification_policy:
  access: none
  harms:
    - {reason: monitoring-reduced, subject: Alerting, change: turned-off, paths: [.enabled]}

cloudflare_notification_policy_webhooks: {access: none}
cloudflare_observatory_scheduled_test: {access: none}
cloudflare_organization: {access: either}
cloudflare_organization_profile: {access: attributes}
cloudflare_origin_ca_certificate: {access: none}
cloudflare_page_rule: {access: either}
cloudflare_page_shield_policy: {access: limits}
cloudflare_pages_domain: {access: grant}
cloudflare_pages_project: {access: exposes}
cloudflare_queue: {access: none}
cloudflare_queue_consumer: {access: exposes}
cloudflare_r2_bucket: {access: none}
cloudflare_r2_bucket_cors: {access: either}
cloudflare_r2_bucket_event_notification: {access: none}
cloudflare_r2_bucket_lifecycle: {access: none}
cloudflare_r2_bucket_lock: {access: none}
cloudflare_r2_bucket_sippy: {access: grant}
cloudflare_r2_custom_domain: {access: grant}
cloudflare_r2_managed_domain: {access: grant}
cloudflare_rate_limit: {access: limits}

cloudflare_record:
  noun: DNS record
  harms:
    - {reason: safeguard-removed, subject: "{} no longer goes through Cloudflare~, which reveals its origin and skips the firewall", change: turned-off,
       paths: [.proxied]}
    - {reason: service-disrupted, subject: "{} will|will point elsewhere", change: {loses: []}, paths: [.content, .value]}

cloudflare_regional_hostname: {access: none}
cloudflare_regional_tiered_cache: {access: none}
cloudflare_registrar_domain: {access: none}

cloudflare_ruleset:
  access: either
  harms:
    - {reason: safeguard-removed, subject: Web firewall, change: turned-off, paths: [rules.enabled, settings.waf]}
    - {reason: safeguard-removed, subject: Web firewall, change: {down: [[block, managed_challenge, challenge, js_challenge], [log, allow, bypass, skip]]},
       paths: [action]}
    - {reason: safeguard-removed, subject: Web firewall, change: fewer, paths: [.rules]}
    - {reason: access-lost, subject: "{} blocks requests", change: {gains: ["true"]}, paths: [rules.expression]}
    - {reason: access-lost, subject: "{} blocks requests", severity: medium, change: {gains: [block]}, paths: [action]}
  constraints:
    - {id: blocks-all, each: rules, reason: access-lost, text: "a rule blocks every request",
       if: {enabled: {none: false}, action: block, expression: "true"}}

cloudflare_schema_validation_operation_settings: {access: limits}
cloudflare_schema_validation_schemas: {access: limits}
cloudflare_schema_validation_settings: {access: limits}
cloudflare_snippet: {access: either}

cloudflare_snippet_rules:
  access: either
  setting_of: {attribute: zone_id}
  harms:
    - {reason: service-disrupted, subject: "{} removes all rules that it does not list", change: created}

cloudflare_snippets: {access: either}
cloudflare_spectrum_application: {access: grant}
cloudflare_sso_connector: {access: either}
cloudflare_stream: {access: attributes}
cloudflare_stream_audio_track: {access: none}
cloudflare_stream_caption_language: {access: none}
cloudflare_stream_download: {access: none}
cloudflare_stream_key: {access: grant}
cloudflare_stream_live_input: {access: attributes}
cloudflare_stream_watermark: {access: none}
cloudflare_stream_webhook: {access: none}
cloudflare_tiered_cache: {access: none}
cloudflare_token_validation_config: {access: limits}
cloudflare_token_validation_rules: {access: limits}
cloudflare_total_tls: {access: none}
cloudflare_turnstile_widget: {access: limits}
cloudflare_universal_ssl_setting: {access: none}
cloudflare_url_normalization_settings: {access: none}
cloudflare_user: {access: none}
cloudflare_user_agent_blocking_rule: {access: limits}
cloudflare_waiting_room: {access: none}
cloudflare_waiting_room_event: {access: none}

cloudflare_waiting_room_rules:
  access: none
  setting_of: {attribute: waiting_room_id}
  harms:
    - {reason: service-disrupted, subject: "{} removes all rules that it does not list", change: created}

cloudflare_waiting_room_settings: {access: none}
cloudflare_web3_hostname: {access: grant}
cloudflare_web_analytics_rule: {access: none}
cloudflare_web_analytics_site: {access: none}
cloudflare_worker: {access: none}
cloudflare_worker_version: {access: attributes}
cloudflare_workers_cron_trigger: {access: none}
cloudflare_workers_custom_domain: {access: grant}
cloudflare_workers_deployment: {access: none}
cloudflare_workers_for_platforms_dispatch_namespace: {access: none}
cloudflare_workers_kv: {access: none}

cloudflare_workers_kv_namespace:
  access: none
  deletion:
    remains:
      - {data: unknown}

cloudflare_workers_route: {access: grant}
cloudflare_workers_script: {access: attributes}
cloudflare_workers_script_subdomain: {access: grant}
cloudflare_workflow: {access: none}
cloudflare_zero_trust_access_ai_controls_mcp_portal: {access: exposes}
cloudflare_zero_trust_access_ai_controls_mcp_server: {access: exposes}
cloudflare_zero_trust_access_application: {access: either}
cloudflare_zero_trust_access_custom_page: {access: none}
cloudflare_zero_trust_access_group: {access: either}
cloudflare_zero_trust_access_identity_provider: {access: either}
cloudflare_zero_trust_access_infrastructure_target: {access: grant}
cloudflare_zero_trust_access_key_configuration: {access: none}
cloudflare_zero_trust_access_mtls_certificate: {access: either}
cloudflare_zero_trust_access_mtls_hostname_settings: {access: either}
cloudflare_zero_trust_access_policy: {access: either}
cloudflare_zero_trust_access_service_token: {access: grant}
cloudflare_zero_trust_access_short_lived_certificate: {access: either}
cloudflare_zero_trust_access_tag: {access: none}
cloudflare_zero_trust_device_custom_profile: {access: either}
cloudflare_zero_trust_device_custom_profile_local_domain_fallback: {access: attributes}
cloudflare_zero_trust_device_default_profile: {access: either}
cloudflare_zero_trust_device_default_profile_certificates: {access: either}
cloudflare_zero_trust_device_default_profile_local_domain_fallback: {access: none}
cloudflare_zero_trust_device_managed_networks: {access: either}
cloudflare_zero_trust_device_posture_integration: {access: either}
cloudflare_zero_trust_device_posture_rule: {access: limits}
cloudflare_zero_trust_device_settings: {access: either}
cloudflare_zero_trust_dex_test: {access: attributes}
cloudflare_zero_trust_dlp_custom_entry: {access: limits}
cloudflare_zero_trust_dlp_custom_profile: {access: limits}
cloudflare_zero_trust_dlp_dataset: {access: limits}
cloudflare_zero_trust_dlp_entry: {access: limits}
cloudflare_zero_trust_dlp_integration_entry: {access: limits}
cloudflare_zero_trust_dlp_predefined_entry: {access: limits}
cloudflare_zero_trust_dlp_predefined_profile: {access: limits}
cloudflare_zero_trust_dns_location: {access: none}
cloudflare_zero_trust_gateway_certificate: {access: none}
cloudflare_zero_trust_gateway_logging: {access: none}
cloudflare_zero_trust_gateway_policy: {access: either}
cloudflare_zero_trust_gateway_proxy_endpoint: {access: exposes}
cloudflare_zero_trust_gateway_settings: {access: either}
cloudflare_zero_trust_list: {access: either}
cloudflare_zero_trust_network_hostname_route: {access: grant}
cloudflare_zero_trust_organization: {access: either}
cloudflare_zero_trust_risk_behavior: {access: none}
cloudflare_zero_trust_risk_scoring_integration: {access: none}
cloudflare_zero_trust_tunnel_cloudflared: {access: grant}

cloudflare_zero_trust_tunnel_cloudflared_config:
  access: grant
  setting_of: {attribute: tunnel_id}
  harms:
    - {reason: service-disrupted, subject: "{} removes all rules that it does not list", change: created}

cloudflare_zero_trust_tunnel_cloudflared_route: {access: grant}
cloudflare_zero_trust_tunnel_cloudflared_virtual_network: {access: none}
cloudflare_zero_trust_tunnel_warp_connector: {access: grant}

cloudflare_zone:
  access: none
  harms:
    - {reason: safeguard-removed, subject: "{} no longer goes through Cloudflare~, which reveals its origin and skips the firewall", change: turned-on,
       paths: [.paused]}
  deletion:
    remains:
      - {data: lost, text: its records and settings go with it}

cloudflare_zone_cache_reserve: {access: none}
cloudflare_zone_cache_variants: {access: none}
cloudflare_zone_dns_settings: {access: attributes}

cloudflare_zone_dnssec:
  access: none
  harms:
    - {reason: safeguard-removed, subject: DNSSEC, change: turned-off, paths: [.status]}

cloudflare_zone_hold: {access: none}

cloudflare_zone_lockdown:
  access: limits
  harms:
    - {reason: safeguard-removed, subject: Web firewall, change: turned-on, paths: [.paused]}
    - {reason: access-lost, subject: "{} blocks all addresses that it does not list", change: created}
  setting_of: {attribute: zone_id}

cloudflare_zone_setting:
  access: either
  harms:
    - {reason: safeguard-removed, subject: Encryption, change: {down: [[strict, origin_pull], [full], [flexible], ["off"]]}, paths: [settings.ssl, .value]}

cloudflare_zone_settings_override:
  harms:
    - {reason: safeguard-removed, subject: Encryption, change: {down: [[strict, origin_pull], [full], [flexible], ["off"]]}, paths: [settings.ssl, .value]}
    - {reason: safeguard-removed, subject: TLS enforcement, change: turned-off, paths: [settings.always_use_https]}
    - {reason: safeguard-removed, subject: Web firewall, change: turned-off, paths: [rules.enabled, settings.waf]}

cloudflare_zone_subscription: {access: none}
