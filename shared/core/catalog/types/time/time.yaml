time_offset:
  deletion: {disposable: true}

time_rotating:
  deletion: {disposable: true}

time_sleep:
  deletion: {disposable: true}

time_static:
  deletion: {disposable: true}
