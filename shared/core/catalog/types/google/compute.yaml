google_compute_address: {access: none}
google_compute_attached_disk: {access: grant}
google_compute_autoscaler: {access: none}
google_compute_backend_bucket: {access: exposes}
google_compute_backend_bucket_signed_url_key: {access: grant}
google_compute_backend_service: {access: attributes}
google_compute_backend_service_signed_url_key: {access: grant}

google_compute_disk:
  access: attributes
  deletion:
    remains:
      - {data: unknown}

google_compute_disk_async_replication: {access: none}
google_compute_disk_iam_binding: {access: grant}
google_compute_disk_iam_member: {access: grant}
google_compute_disk_iam_policy: {access: either}
google_compute_disk_resource_policy_attachment: {access: none}
google_compute_external_vpn_gateway: {access: none}

google_compute_firewall:
  access: either
  constraints:
    - {id: denies-all, reason: access-lost, text: "it blocks all incoming traffic",
       if: {disabled: unset, priority: {below: 1001}, source_ranges: 0.0.0.0/0, target_tags: unset, target_service_accounts: unset, deny.protocol: all}}

google_compute_firewall_policy: {access: either}
google_compute_firewall_policy_association: {access: either}
google_compute_firewall_policy_rule: {access: either}
google_compute_firewall_policy_with_rules: {access: either}
google_compute_forwarding_rule: {access: grant}
google_compute_global_address: {access: none}
google_compute_global_forwarding_rule: {access: grant}
google_compute_global_network_endpoint: {access: grant}
google_compute_global_network_endpoint_group: {access: none}
google_compute_ha_vpn_gateway: {access: exposes}
google_compute_health_check: {access: none}
google_compute_http_health_check: {access: none}
google_compute_https_health_check: {access: none}
google_compute_image: {access: none}
google_compute_image_iam_binding: {access: grant}
google_compute_image_iam_member: {access: grant}
google_compute_image_iam_policy: {access: either}

google_compute_instance:
  # Firewall rules apply to the instances with their tags.
  access: attributes
  access_rules: {attributes: {tags: members}}
  access_sentences:
    - {attribute: network_interface, if: {network_interface.access_config: set}, may_be: any, claim: instance-address,
       text: <The instance> gets|get a public IP address}
    - {attribute: service_account, may_be: any, claim: instance-account,
       text: "<The instance> runs|run as {service_account.email}[~, with scopes {service_account.scopes}]"}
  deletion:
    remains:
      - {data: unknown}

google_compute_instance_from_template: {access: attributes}
google_compute_instance_group: {access: none}
google_compute_instance_group_manager: {access: attributes}
google_compute_instance_group_membership: {access: grant}
google_compute_instance_group_named_port: {access: none}
google_compute_instance_iam_binding: {access: grant}
google_compute_instance_iam_member: {access: grant}
google_compute_instance_iam_policy: {access: either}
google_compute_instance_settings: {access: none}

google_compute_instance_template:
  # Firewall rules apply to the instances with their tags.
  access: attributes
  access_rules: {attributes: {tags: members}}

google_compute_instance_template_iam_binding: {access: grant}
google_compute_instance_template_iam_member: {access: grant}
google_compute_instance_template_iam_policy: {access: either}
google_compute_instant_snapshot: {access: none}
google_compute_instant_snapshot_iam_binding: {access: grant}
google_compute_instant_snapshot_iam_member: {access: grant}
google_compute_instant_snapshot_iam_policy: {access: either}
google_compute_interconnect: {access: attributes}
google_compute_interconnect_attachment: {access: grant}
google_compute_interconnect_attachment_group: {access: none}
google_compute_interconnect_group: {access: none}
google_compute_managed_ssl_certificate: {access: none}
google_compute_network: {access: attributes}
google_compute_network_attachment: {access: grant}
google_compute_network_endpoint: {access: grant}
google_compute_network_endpoint_group: {access: none}
google_compute_network_endpoints: {access: grant}
google_compute_network_firewall_policy: {access: either}
google_compute_network_firewall_policy_association: {access: either}
google_compute_network_firewall_policy_rule: {access: either}
google_compute_network_firewall_policy_with_rules: {access: either}

google_compute_network_peering:
  access: grant
  access_sentences:
    - {may_be: other-account, claim: peering, text: "Peers the network with another[, {peer_network}]"}

google_compute_network_peering_routes_config: {access: grant}
google_compute_node_group: {access: attributes}
google_compute_node_template: {access: none}
google_compute_packet_mirroring: {access: grant}
google_compute_per_instance_config: {access: attributes}
google_compute_project_cloud_armor_tier: {access: limits}
google_compute_project_default_network_tier: {access: none}

google_compute_project_metadata:
  access: grant
  setting_of: {attribute: project, type: google_project}
  harms:
    - {reason: access-lost, subject: "{} removes all metadata that it does not list, SSH keys too", change: created}

google_compute_project_metadata_item: {access: grant}
google_compute_public_advertised_prefix: {access: none}
google_compute_public_delegated_prefix: {access: none}
google_compute_region_autoscaler: {access: none}
google_compute_region_backend_service: {access: attributes}
google_compute_region_commitment: {access: none}
google_compute_region_disk: {access: attributes}
google_compute_region_disk_iam_binding: {access: grant}
google_compute_region_disk_iam_member: {access: grant}
google_compute_region_disk_iam_policy: {access: either}
google_compute_region_disk_resource_policy_attachment: {access: none}
google_compute_region_health_check: {access: none}
google_compute_region_instance_group_manager: {access: attributes}

google_compute_region_instance_template:
  # Firewall rules apply to the instances with their tags.
  access: attributes
  access_rules: {attributes: {tags: members}}

google_compute_region_network_endpoint: {access: grant}
google_compute_region_network_endpoint_group: {access: none}
google_compute_region_network_firewall_policy: {access: either}
google_compute_region_network_firewall_policy_association: {access: either}
google_compute_region_network_firewall_policy_rule: {access: either}
google_compute_region_network_firewall_policy_with_rules: {access: either}
google_compute_region_per_instance_config: {access: attributes}
google_compute_region_security_policy: {access: limits}
google_compute_region_security_policy_rule: {access: either}
google_compute_region_ssl_certificate: {access: none}
google_compute_region_ssl_policy: {access: none}
google_compute_region_target_http_proxy: {access: none}
google_compute_region_target_https_proxy: {access: attributes}
google_compute_region_target_tcp_proxy: {access: none}
google_compute_region_url_map: {access: grant}
google_compute_reservation: {access: attributes}
google_compute_resize_request: {access: none}
google_compute_resource_policy: {access: attributes}
google_compute_resource_policy_attachment: {access: none}
google_compute_route: {access: grant}
google_compute_router: {access: attributes}
google_compute_router_interface: {access: grant}
google_compute_router_nat: {access: grant}
google_compute_router_nat_address: {access: grant}
google_compute_router_peer: {access: grant}
google_compute_router_route_policy: {access: either}
google_compute_security_policy: {access: limits}
google_compute_security_policy_rule: {access: either}
google_compute_service_attachment: {access: grant}
google_compute_shared_vpc_host_project: {access: grant}
google_compute_shared_vpc_service_project: {access: grant}

google_compute_snapshot:
  access: none
  deletion:
    remains:
      - {data: unknown}

google_compute_snapshot_iam_binding: {access: grant}
google_compute_snapshot_iam_member: {access: grant}
google_compute_snapshot_iam_policy: {access: either}
google_compute_snapshot_settings: {access: attributes}
google_compute_ssl_certificate: {access: none}
google_compute_ssl_policy: {access: none}
google_compute_storage_pool: {access: none}
google_compute_storage_pool_iam_binding: {access: grant}
google_compute_storage_pool_iam_member: {access: grant}
google_compute_storage_pool_iam_policy: {access: either}
google_compute_subnetwork: {access: attributes}
google_compute_subnetwork_iam_binding: {access: grant}
google_compute_subnetwork_iam_member: {access: grant}
google_compute_subnetwork_iam_policy: {access: either}
google_compute_target_grpc_proxy: {access: none}
google_compute_target_http_proxy: {access: none}
google_compute_target_https_proxy: {access: attributes}
google_compute_target_instance: {access: grant}

google_compute_target_pool:
  access: grant
  harms:
    - {reason: service-stopped, subject: Load balancing, change: fewer, paths: [.instances]}

google_compute_target_ssl_proxy: {access: attributes}
google_compute_target_tcp_proxy: {access: none}
google_compute_url_map: {access: grant}
google_compute_vpn_gateway: {access: exposes}
google_compute_vpn_tunnel: {access: grant}
