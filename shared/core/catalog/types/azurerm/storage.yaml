azurerm_storage_account:
  access: attributes
  access_sentences:
    - {attribute: allow_nested_items_to_be_public, if: {allow_nested_items_to_be_public: true}, grade: public, may_be: any,
       text: <The account> allows|allow public containers}
    - {attribute: shared_access_key_enabled, if: {shared_access_key_enabled: true}, may_be: any,
       text: <The account> gives full access to holders of its keys}
    - {attribute: network_rules, if: {network_rules.default_action: Allow}, grade: public, may_be: any, claim: all-networks,
       text: <The resource> admits|admit traffic from all networks}
  harms:
    - {reason: safeguard-removed, subject: Redundancy, change: {down: [[RAGZRS, GZRS], [RAGRS, GRS], [ZRS], [LRS]]}, paths: [.account_replication_type]}
  deletion:
    remains:
      - {data: unknown}
  constraints:
    - {id: denies-all, reason: access-lost, text: "no rule admits any network",
       if: {id: set, network_rules.ip_rules: unset, network_rules.virtual_network_subnet_ids: unset, network_rules.default_action: Deny}}

azurerm_storage_account_customer_managed_key: {access: none}
azurerm_storage_account_local_user: {access: grant}

azurerm_storage_account_network_rules:
  access: either
  access_sentences:
    - {if: {default_action: Allow}, grade: public, may_be: any, claim: all-networks, text: <The resource> admits|admit traffic from all networks}
    - {attribute: default_action, if: {default_action: Allow}, grade: public, may_be: any, claim: all-networks,
       text: <The resource> admits|admit traffic from all networks}
  constraints:
    - {id: denies-all, reason: access-lost, text: "no rule admits any network",
       if: {storage_account_id: set, ip_rules: unset, virtual_network_subnet_ids: unset, default_action: Deny}}

azurerm_storage_account_queue_properties: {access: attributes}
azurerm_storage_account_static_website: {access: exposes}
azurerm_storage_blob: {access: none}
azurerm_storage_blob_inventory_policy: {access: none}

azurerm_storage_container:
  access: attributes
  access_sentences:
    - {attribute: container_access_type, if: {container_access_type: blob}, grade: public, may_be: any, text: Anyone can read the blobs in <the container>}
    - {attribute: container_access_type, if: {container_access_type: container}, grade: public, may_be: any,
       text: Anyone can list and read the blobs in <the container>}
  deletion:
    remains:
      - {data: unknown}

azurerm_storage_container_immutability_policy:
  access: limits
  harms:
    - {reason: safeguard-removed, subject: Immutability, change: deleted}

azurerm_storage_data_lake_gen2_filesystem: {access: attributes}
azurerm_storage_data_lake_gen2_path: {access: attributes}
azurerm_storage_encryption_scope: {access: none}

azurerm_storage_management_policy:
  access: none
  setting_of: {attribute: storage_account_id}
  harms:
    - {reason: safeguard-removed, subject: Retention, severity: critical, change: expiry, paths: [.rule]}

azurerm_storage_mover: {access: none}
azurerm_storage_mover_agent: {access: none}
azurerm_storage_mover_job_definition: {access: none}
azurerm_storage_mover_project: {access: none}
azurerm_storage_mover_source_endpoint: {access: none}
azurerm_storage_mover_target_endpoint: {access: none}
azurerm_storage_object_replication: {access: grant}

azurerm_storage_queue:
  access: none
  deletion:
    remains:
      - {data: unknown}

azurerm_storage_share:
  access: attributes
  deletion:
    remains:
      - {data: unknown}

azurerm_storage_share_directory: {access: attributes}
azurerm_storage_share_file: {access: attributes}
azurerm_storage_sync: {access: attributes}
azurerm_storage_sync_cloud_endpoint: {access: none}
azurerm_storage_sync_group: {access: none}
azurerm_storage_sync_server_endpoint: {access: none}

azurerm_storage_table:
  access: attributes
  deletion:
    remains:
      - {data: unknown}

azurerm_storage_table_entity: {access: none}
