local_file:
  deletion: {disposable: true}

local_sensitive_file:
  deletion: {disposable: true}
