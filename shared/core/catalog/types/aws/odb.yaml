aws_odb_cloud_autonomous_vm_cluster:
  access: none
  deletion:
    remains:
      - {data: unknown}

aws_odb_cloud_exadata_infrastructure: {access: none}

aws_odb_cloud_vm_cluster:
  access: attributes
  deletion:
    remains:
      - {data: unknown}

aws_odb_network: {access: attributes}
aws_odb_network_peering_connection: {access: grant}
