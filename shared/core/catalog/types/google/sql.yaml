google_sql_database:
  access: none
  deletion:
    remains:
      - {data: unknown}

google_sql_database_instance:
  # The provider only reports this address. Other attributes decide about it.
  access: attributes
  access_rules: {harmless: [public_ip_address]}
  access_sentences:
    - {attribute: settings, if: {settings.ip_configuration.ipv4_enabled: true}, grade: public, may_be: any, text: <The database> gets|get a public IP address}
  harms:
    - {reason: safeguard-removed, subject: Redundancy, change: {down: [[REGIONAL, STANDARD_HA], [ZONAL, BASIC]]}, paths: [availability_type]}
    - {reason: safeguard-removed, subject: Storage autoscaling, change: turned-off, paths: [disk_autoresize]}
    - {reason: service-stopped, subject: Instance, change: {down: [[ALWAYS], [ON_DEMAND], [NEVER]]}, paths: [activation_policy]}
    - {reason: service-stopped, subject: Major upgrade with downtime, change: major, paths: [.database_version]}
    - {reason: access-lost, subject: "{} no longer admits any network", change: emptied,
       paths: [ip_configuration.authorized_networks]}
  deletion:
    remains:
      - {data: unknown}

google_sql_source_representation_instance: {access: none}
google_sql_ssl_cert: {access: grant}

google_sql_user:
  access: grant
  access_sentences:
    - {may_be: any, text: "Creates a database user[, {name}]"}
