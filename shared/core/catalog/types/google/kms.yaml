google_kms_autokey_config: {access: none}

google_kms_crypto_key:
  access: none
  harms:
    - {reason: safeguard-removed, subject: Rotation, change: emptied, paths: [.rotation_period]}
  deletion:
    remains:
      - {data: unknown}

google_kms_crypto_key_iam_binding: {access: grant}
google_kms_crypto_key_iam_member: {access: grant}
google_kms_crypto_key_iam_policy: {access: either}

google_kms_crypto_key_version:
  access: attributes
  harms:
    - {reason: service-stopped, subject: Key, change: {down: [[ENABLED], [DISABLED], [DESTROY_SCHEDULED, DESTROYED]]}, paths: [.state]}

google_kms_ekm_connection: {access: none}
google_kms_ekm_connection_iam_binding: {access: grant}
google_kms_ekm_connection_iam_member: {access: grant}
google_kms_ekm_connection_iam_policy: {access: either}
google_kms_key_handle: {access: none}
google_kms_key_ring: {access: none}
google_kms_key_ring_iam_binding: {access: grant}
google_kms_key_ring_iam_member: {access: grant}
google_kms_key_ring_iam_policy: {access: either}
google_kms_key_ring_import_job: {access: grant}
google_kms_secret_ciphertext: {access: none}
