google_redis_cluster: {access: attributes}
google_redis_cluster_user_created_connections: {access: grant}

google_redis_instance:
  access: attributes
  access_sentences:
    - {attribute: auth_enabled, if: {auth_enabled: false}, may_be: any, text: <The cache> accepts|accept clients without a password}
  harms:
    - {reason: safeguard-removed, subject: Redundancy, change: {down: [[REGIONAL, STANDARD_HA], [ZONAL, BASIC]]}, paths: [.tier]}
  deletion:
    remains:
      - {data: unknown}
