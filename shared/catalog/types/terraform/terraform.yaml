terraform_data:
  deletion: {disposable: true}
