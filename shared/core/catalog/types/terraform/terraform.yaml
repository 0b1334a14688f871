terraform_data:
  deletion: {disposable: true}
  routine_replacement: {of: release}
