null_resource:
  deletion: {disposable: true}
