google_alloydb_backup: {access: none}

google_alloydb_cluster:
  access: none
  harms:
    - {reason: service-stopped, subject: Major upgrade with downtime, change: major, paths: [.database_version]}
  deletion:
    remains:
      - {data: unknown}

google_alloydb_instance:
  access: attributes
  harms:
    - {reason: safeguard-removed, subject: Redundancy, change: {down: [[REGIONAL, STANDARD_HA], [ZONAL, BASIC]]}, paths: [availability_type]}
    - {reason: service-stopped, subject: Instance, change: {down: [[ALWAYS], [ON_DEMAND], [NEVER]]}, paths: [activation_policy]}

google_alloydb_user: {access: grant}
