tls_private_key:
  deletion: {secret_only_in_state: true}
