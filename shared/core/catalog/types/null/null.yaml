null_resource:
  deletion: {disposable: true}
  routine_replacement: {of: release}
