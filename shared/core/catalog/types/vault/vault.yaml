vault_audit:
  harms:
    - {reason: monitoring-reduced, subject: Audit logging, severity: high, change: deleted}

vault_auth_backend:
  harms:
    - {reason: service-disrupted, subject: "{} moves~, so its clients cannot find it", change: changes, paths: [.path]}

vault_generic_secret:
  deletion:
    remains:
      - {data: unknown}

vault_kv_secret:
  deletion:
    remains:
      - {data: unknown}

vault_kv_secret_v2:
  deletion:
    remains:
      - {data: unknown}

vault_mount:
  harms:
    - {reason: service-disrupted, subject: "{} moves~, so its clients cannot find it", change: changes, paths: [.path]}
  deletion:
    remains:
      - {data: lost, text: its secrets go with it}

vault_namespace:
  deletion:
    remains:
      - {data: lost, text: its secrets go with it}

vault_policy:
  setting_of: {attribute: name}
  harms:
    - {reason: access-widened, subject: "{} gives|give administrative access", severity: critical, change: {gains: [create, delete, read, sudo, update]},
       keys: [.policy.all-paths]}
    - {reason: access-widened, subject: "{} gives|give administrative access", severity: critical, change: {gains: [sudo]}, keys: [.policy.*]}
    - {reason: access-lost, subject: "{} no longer allows a path", change: emptied, keys: [.policy.*]}
    - {reason: access-lost, subject: "{} no longer allows a path", change: {gains: [deny]}, keys: [.policy.*]}

vault_transit_secret_backend_key:
  harms:
    - {reason: safeguard-removed, subject: Data retention on deletion, change: turned-on, paths: [.deletion_allowed]}
    - {reason: safeguard-removed, subject: "The key material of {} can be read~, which cannot be undone", severity: critical, change: turned-on,
       paths: [.exportable, .allow_plaintext_backup]}
    - {reason: access-lost, subject: "{} no longer decrypts older data", change: changes, paths: [.min_decryption_version]}
  deletion:
    remains:
      - {data: lost, text: what it has encrypted cannot be read any more}
