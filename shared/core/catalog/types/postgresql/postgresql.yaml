# Model-labelled from the schema of cyrilgdn/postgresql 1.26.0.

postgresql_database:
  harms:
    - {reason: service-stopped, subject: "{} accepts|accept no connections", change: turned-off, paths: [.allow_connections]}
    - {reason: service-stopped, subject: "{} accepts|accept no connections", change: zero, paths: [.connection_limit]}
    - {reason: service-disrupted, subject: "{} is renamed~, so its clients cannot find it", change: changes, paths: [.name]}
  deletion:
    remains:
      - {data: lost, text: a dropped database cannot be restored without a backup of its server}

postgresql_grant:
  setting_of: {attribute: database, type: postgresql_database}
  harms:
    - {reason: access-widened, subject: "{} gives|give access to every role", severity: high, change: {gains: [public]}, paths: [.role]}

postgresql_role:
  setting_of: {attribute: name}
  harms:
    - {reason: access-widened, subject: "{} gets|get administrative access", severity: critical, change: turned-on, paths: [.superuser]}
    - {reason: access-widened, subject: "{} gets|get administrative access", severity: critical,
       change: {gains: [rds_superuser, pg_execute_server_program, pg_write_server_files]}, paths: [.roles]}
    - {reason: access-widened, subject: "{} gets access beyond its grants", severity: high, change: turned-on,
       paths: [.create_role, .bypass_row_level_security, .replication]}
    - {reason: access-lost, subject: "{} can|can no longer sign in", change: turned-off, paths: [.login]}
    - {reason: access-lost, subject: "{} loses|lose a role", change: {loses: []}, paths: [.roles]}
    - {reason: service-stopped, subject: "{} accepts|accept no connections", change: zero, paths: [.connection_limit]}
    - {reason: service-disrupted, subject: "{} is renamed~, so its clients cannot find it", change: changes, paths: [.name]}

postgresql_schema:
  harms:
    - {reason: service-disrupted, subject: "{} is renamed~, so its clients cannot find it", change: changes, paths: [.name]}
  deletion:
    remains:
      - {if: {drop_cascade: true}, data: lost, text: its tables go with it}
