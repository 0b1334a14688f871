random_bytes:
  deletion: {secret_only_in_state: true}

random_id:
  deletion: {disposable: true}

random_integer:
  deletion: {disposable: true}

random_password:
  deletion: {secret_only_in_state: true}

random_pet:
  deletion: {disposable: true}

random_shuffle:
  deletion: {disposable: true}

random_string:
  deletion: {disposable: true}

random_uuid:
  deletion: {disposable: true}
