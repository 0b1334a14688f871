random_bytes:
  deletion: {secret_only_in_state: true}

random_id:
  results: {hex: "{prefix?}{generated}", dec: "{prefix?}{generated}"}
  deletion: {disposable: true}

random_integer:
  deletion: {disposable: true}

random_password:
  deletion: {secret_only_in_state: true}

random_pet:
  results: {id: "{generated}"}
  results_if: {separator: "-", prefix: unset}
  deletion: {disposable: true}

random_shuffle:
  deletion: {disposable: true}

random_string:
  results: {result: "{generated}", id: "{result}"}
  results_if: {special: unset, min_special: unset}
  deletion: {disposable: true}

random_uuid:
  results: {result: "{generated}", id: "{result}"}
  deletion: {disposable: true}
